package io.dotkv.storage.collection;

import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The {@link GroupRecords} of a stream, as one command reads them. Each answer costs what it returns. */
final class IndexedGroups implements GroupIndex {

    /** One command adds at most so many missing records to the index. */
    private static final int STEP = 10_000;

    private final LargeCollection stream;
    private final GroupRecords records;

    private IndexedGroups(LargeCollection stream, GroupRecords records) {
        this.stream = stream;
        this.records = records;
    }

    /** Adds some of the records that the index lacks, as in a folder of format 5. Null if it still lacks some. */
    static @Nullable IndexedGroups of(LargeCollection stream, GroupRecords records, ElementIndexes indexes) {
        records.settle();
        if (!records.isComplete()) {
            indexes.touched(stream.index());
            Iterator<LargeCollection.Found> missing = stream.byOrder(records.missing(), false, Set.of());
            for (int left = STEP; left > 0 && missing.hasNext(); left--) {
                records.extend(missing.next().element().get());
            }
            if (!missing.hasNext()) {
                records.completed();
            }
            records.settle();
        }
        return records.isComplete() ? new IndexedGroups(stream, records) : null;
    }

    @Override
    public long groupCount() {
        return records.groupCount();
    }

    @Override
    public long consumerCount(Bytes group) {
        return records.consumerCount(group);
    }

    @Override
    public long pendingCount(Bytes group) {
        return records.pendingCount(group);
    }

    @Override
    public void forEachPendingCount(Bytes group, ObjLongConsumer<Bytes> reader) {
        try (Overlay.Walk walk = records.walkCounts(group)) {
            while (walk.hasNext()) {
                GroupRecords.Count count = GroupRecords.Count.of(walk.next());
                reader.accept(count.name(), count.number());
            }
        }
    }

    @Override
    public void forFirstPendingOfEach(Bytes group, long most, Consumer<Pending> reader) {
        forEachPendingCount(group, (consumer, count) -> {
            try (Overlay.Walk walk = records.walkPending(group, consumer, StreamId.ZERO, StreamId.MAX)) {
                for (long left = Math.min(most, count); left > 0 && walk.hasNext(); left--) {
                    reader.accept(pendingAt(walk.next()));
                }
            }
        });
    }

    /** A consumer that has acknowledged everything costs no walk, which would pass its deleted keys. */
    @Override
    public Iterator<Pending> pending(Bytes group, Bytes consumer, StreamId first, StreamId last) {
        return records.pendingCount(group, consumer) == 0
                ? Collections.emptyIterator()
                : Iterators.transform(
                        stream.opened(records.walkPending(group, consumer, first, last)), this::pendingAt);
    }

    private Pending pendingAt(Overlay.Entry entry) {
        return (Pending) StreamRecords.decode(stream.listed(entry.value()));
    }
}
