package io.dotkv.storage.api.feed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;

/**
 * The row that says which records of a partition were dropped for lack of space. Each leaf is a set of dots, and
 * concurrent leaves are united. It is directly before the records, so one cursor sees both at the same moment.
 */
public final class HistoryWatermark {
    private HistoryWatermark() {}

    public static Key key(PartitionId partition) {
        return new Key(HistoryRecord.prefix(partition));
    }

    /** The dots of the dropped records, and of events between them. */
    public static DotSet of(Row row) throws MalformedException {
        DotSet dropped = DotSet.EMPTY;
        for (Leaf leaf : row.leaves()) {
            dropped = dropped.union(
                    Encoding.readDotSet(new ByteReader(leaf.payload().array())));
        }
        return dropped;
    }

    public static Leaf leaf(Dot dot, DotSet dropped) {
        ByteWriter out = new ByteWriter(64);
        Encoding.writeDotSet(out, dropped);
        return new Leaf(dot, Bytes.EMPTY, HybridTime.ofMillis(0), Bytes.wrap(out.toByteArray()));
    }
}
