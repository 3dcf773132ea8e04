package io.dotkv.storage.collection;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.List;

/**
 * A consumer group doubts its latest deliveries while the clock has a gap below its record. The retirement of the
 * writer closes that gap, so the doubt must be written into the record first. One thread, the shard's.
 */
public final class GroupDoubts {
    private final CollectionPorts ports;

    public GroupDoubts(CollectionPorts ports) {
        this.ports = ports;
    }

    /** The most events that the writer of a leaf has issued from the first one that a clock lacks up to that leaf. */
    static long eventsSinceGap(List<Leaf> leaves, DotSet clock) {
        DotSet base = clock.base();
        long most = 0;
        for (Leaf leaf : leaves) {
            if (!base.contains(leaf.dot())) {
                most = Math.max(
                        most, leaf.dot().counter() - base.highest(leaf.dot().actor()));
            }
        }
        return most;
    }

    /** Stages the record again with its doubt, if the row is that of a group which has any and is not deleted. */
    public void keep(Actor own, Key key, long wallMillis) throws DamagedRowException {
        ElementRows stream = ElementRows.of(key);
        if (stream == null || stream.kind() != Kind.STREAM || stream.isControl(key)) {
            return;
        }
        ports.indexes().trim();
        Row row = ports.rows().row(key);
        List<Leaf> leaves = new Row(ports.indexes().of(stream).undeleted(row), row.context())
                .liveAt(wallMillis)
                .leaves();
        long doubted = eventsSinceGap(leaves, ports.rows().clock());
        if (doubted > 0
                && StreamRecords.decodeIfReadable(ElementLeaves.element(Kind.STREAM, leaves)) instanceof Group group
                && !LargeCollections.isPastDeadline(ports.rows().row(stream.control()), wallMillis)) {
            ports.write(
                    own,
                    key,
                    row,
                    wallMillis,
                    edit -> edit.put(Kind.STREAM, StreamRecords.encode(group.doubting(doubted)), 0));
        }
    }
}
