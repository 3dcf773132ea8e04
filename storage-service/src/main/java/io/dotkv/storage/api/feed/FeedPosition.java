package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far a consumer has read the changes of one partition. Every replica can continue from it.
 *
 * @param seen the events that were delivered, or covered by a later state
 * @param shown with states: further events whose effects may have been delivered. If one of them is discarded, the
 *     consumer has a state that no replica has. With events: further events that are known to be of other keys
 * @param snapshotAfter while a snapshot is being sent: the last key of it so far, or no bytes before the first
 * @param currentMillis the wall time up to which it has the changes; 0 if it begins with whatever is kept
 */
public record FeedPosition(DotSet seen, DotSet shown, Optional<Bytes> snapshotAfter, long currentMillis) {
    /** Before everything. */
    public static final FeedPosition BEGINNING =
            new FeedPosition(DotSet.EMPTY, DotSet.EMPTY, Optional.of(Bytes.EMPTY), 0);

    /** Behind these events. */
    public static FeedPosition after(DotSet seen, long currentMillis) {
        return new FeedPosition(seen, DotSet.EMPTY, Optional.empty(), currentMillis);
    }

    /** Whether a replica with this clock has nothing to add. */
    public boolean hasAllOf(DotSet clock) {
        return snapshotAfter.isEmpty() && seen.containsAll(clock);
    }

    /** The same for a consumer of events, which does not wait for those of other keys. */
    public boolean hasEventsOf(DotSet clock) {
        return snapshotAfter.isEmpty() && seen.union(shown).containsAll(clock);
    }

    /** The position of a consumer of events which knows that these are of other keys. */
    public FeedPosition passing(DotSet others) {
        return new FeedPosition(seen, shown.union(others).minus(seen), snapshotAfter, currentMillis);
    }

    public FeedPosition currentAt(long wallMillis) {
        return new FeedPosition(seen, shown, snapshotAfter, wallMillis);
    }

    /** The positions of some partitions as bytes. */
    public static Bytes encode(SortedMap<PartitionId, FeedPosition> positions) {
        ByteWriter out = new ByteWriter(32 * positions.size() + 1);
        positions.forEach((partition, position) -> {
            out.writeVarint(partition.number());
            Encoding.writeDotSet(out, position.seen);
            Encoding.writeDotSet(out, position.shown);
            out.writeByte(position.snapshotAfter.isPresent() ? 1 : 0);
            position.snapshotAfter.ifPresent(out::writeBytes);
            out.writeVarint(position.currentMillis);
        });
        return Bytes.wrap(out.toByteArray());
    }

    public static SortedMap<PartitionId, FeedPosition> decode(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded.array());
        SortedMap<PartitionId, FeedPosition> positions = new TreeMap<>();
        while (in.remaining() > 0) {
            positions.put(
                    new PartitionId(in.readSize(PartitionId.MAX_PARTITIONS - 1)),
                    new FeedPosition(
                            Encoding.readDotSet(in),
                            Encoding.readDotSet(in),
                            in.readByte() == 0 ? Optional.empty() : Optional.of(in.readBytes()),
                            in.readVarint()));
        }
        return positions;
    }
}
