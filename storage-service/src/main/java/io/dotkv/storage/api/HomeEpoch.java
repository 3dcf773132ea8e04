package io.dotkv.storage.api;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A period in which one node, the <i>home</i>, runs the commands of a partition in a region. An epoch is in force while
 * a majority of the region's replicas has promised it.
 *
 * @param counter exceeds that of each epoch which the proposer has found at the replicas
 * @param home the number of the node
 */
public record HomeEpoch(long counter, int home) implements Comparable<HomeEpoch> {

    /** The epoch of a replica that has promised none, and of a request that no promise stops. */
    public static final HomeEpoch NONE = new HomeEpoch(0, 0);

    /** Each command compares epochs, and the generated method is slow until it is fully compiled. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HomeEpoch epoch && counter == epoch.counter && home == epoch.home;
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(counter) + home;
    }

    public boolean isNone() {
        return counter == 0;
    }

    public HomeEpoch next(int nextHome) {
        return new HomeEpoch(counter + 1, nextHome);
    }

    public boolean isAfter(HomeEpoch other) {
        return compareTo(other) > 0;
    }

    /** @param held the epochs that a replica has promised or inherited, the latest first */
    public boolean isEndedBy(List<HomeEpoch> held) {
        return !held.isEmpty() && held.getFirst().isAfter(this) && !held.contains(this);
    }

    public HomeEpoch max(HomeEpoch other) {
        return other.isAfter(this) ? other : this;
    }

    @Override
    public int compareTo(HomeEpoch other) {
        return counter != other.counter ? Long.compare(counter, other.counter) : Integer.compare(home, other.home);
    }

    public void writeTo(ByteWriter writer) {
        writer.writeVarint(counter);
        writer.writeVarint(home);
    }

    public static HomeEpoch readFrom(ByteReader reader) throws MalformedException {
        return checked(reader.readVarint(), reader.readVarint());
    }

    /** The epoch that a message names. */
    public static HomeEpoch checked(long counter, long home) throws MalformedException {
        if (counter < 0 || counter > Long.MAX_VALUE / 2 || home < 0 || home > Integer.MAX_VALUE) {
            throw new MalformedException("there is no epoch " + counter + " of node " + home);
        }
        return counter == 0 ? NONE : new HomeEpoch(counter, (int) home);
    }

    @Override
    public String toString() {
        return counter + "@" + home;
    }
}
