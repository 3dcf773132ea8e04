package io.dotkv.commands.stream;

import io.dotkv.commands.Allowance;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.GroupIndex;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Answers questions about the consumer groups of a stream that has no stored index, such as a strict key, by walking
 * the stream's records. Used by one thread.
 */
record WalkedGroups(SlotStream stream) implements GroupIndex {

    @Override
    public long groupCount() {
        return stream.list(Group.class, StreamRecords.GROUPS).size();
    }

    @Override
    public long consumerCount(Bytes group) {
        return stream.consumers(group).size();
    }

    @Override
    public long pendingCount(Bytes group) {
        return walk(group, StreamId.ZERO, StreamId.MAX).count();
    }

    @Override
    public void forEachPendingCount(Bytes group, ObjLongConsumer<Bytes> reader) {
        countByConsumer(group, (_, _) -> {}).forEach(reader::accept);
    }

    @Override
    public void forFirstPendingOfEach(Bytes group, long most, Consumer<Pending> reader) {
        countByConsumer(group, (pending, number) -> {
            if (number <= most) {
                reader.accept(pending);
            }
        });
    }

    /** @param reader gets each pending entry, and its number among those of its consumer, from 1 */
    private Map<Bytes, Long> countByConsumer(Bytes group, ObjLongConsumer<Pending> reader) {
        Map<Bytes, Long> counts = new TreeMap<>();
        Allowance names = Allowance.ofReply();
        for (Pending pending : stream.pending(group, StreamId.ZERO, StreamId.MAX)) {
            long number = counts.merge(pending.consumer(), 1L, Long::sum);
            if (number == 1) {
                names.take(pending.consumer().length());
            }
            reader.accept(pending, number);
        }
        return counts;
    }

    @Override
    public Iterator<Pending> pending(Bytes group, Bytes consumer, StreamId first, StreamId last) {
        return walk(group, first, last)
                .filter(pending -> pending.consumer().equals(consumer))
                .iterator();
    }

    private Stream<Pending> walk(Bytes group, StreamId first, StreamId last) {
        return StreamSupport.stream(stream.pending(group, first, last).spliterator(), false);
    }
}
