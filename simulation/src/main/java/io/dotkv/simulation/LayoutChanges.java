package io.dotkv.simulation;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an operator changes of the layout while faults come.
 *
 * @param zones over how many zones the nodes are spread; 0 for none
 * @param kinds what is changed
 * @param eachNanos the average time between two changes
 */
record LayoutChanges(int zones, List<Kind> kinds, long eachNanos) {
    static final LayoutChanges NONE = new LayoutChanges(0, List.of(), 0);

    /** A kind of change. */
    enum Kind {
        ZONE,
        CAPACITY,
        REPLICAS,
        PAUSE,
        ABORT
    }

    static LayoutChanges draw(RandomSource random, int replicas) {
        if (random.nextInt(2) == 0) {
            return NONE;
        }
        List<Kind> kinds = Stream.of(Kind.values())
                .filter(kind -> random.nextInt(2) == 0 && (kind != Kind.REPLICAS || replicas == 3))
                .toList();
        return new LayoutChanges(random.nextInt(5), kinds, (1_000 + random.nextInt(6_000)) * World.MILLI);
    }

    /** The zone with which the node at this index starts. */
    String zoneOf(int index) {
        return zones == 0 ? "" : "z" + index % zones;
    }

    @Override
    public String toString() {
        return zones + " zones, changes of " + kinds;
    }
}
