package io.dotkv.commands.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.stream.PassedOrigins;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Writes a stream in RDB, the dump format of Redis, as {@link RdbStreamReader} reads it. The input is the stream's
 * <i>records</i>: its entries, consumer groups, consumers, pending entries and metadata. RDB stores the entries in
 * blocks, called <i>nodes</i>, and this class holds the entries of only one node in memory.
 */
final class RdbStreamWriter {

    private static final int NODE_ENTRIES = 100;
    private static final int NODE_BYTES = 1 << 20;

    private final Iterable<Element> records;
    private final RdbVersion version;
    private final List<GroupPosition> groups = new ArrayList<>();
    private final Map<Bytes, List<StreamRecord.Pending>> pending = new TreeMap<>();
    private final Map<Bytes, List<StreamRecord.Consumer>> consumers = new TreeMap<>();
    private StreamRecord.Meta meta = StreamRecord.Meta.NONE;
    private StreamId first = StreamId.ZERO;
    private StreamId top = StreamId.ZERO;
    private long nodes;
    private long entries;
    private long written;
    private boolean hasAmbiguousLength;

    /** The position of a consumer group, as derived from the entries. */
    private static final class GroupPosition {
        final StreamRecord.Group group;
        final PassedOrigins passed;

        /**
         * The id up to which all entries count as delivered, which is all that RDB stores of a group's progress. In
         * DotKV, an undelivered entry can arrive from another replica with an id below the highest delivered one. This
         * id then moves back before that entry, so that the restored group delivers the entry.
         */
        StreamId cursor;

        long entriesAbove;

        GroupPosition(StreamRecord.Group group) {
            this.group = group;
            this.passed = new PassedOrigins(group.passed());
            this.cursor = group.cursor();
        }

        void see(StreamRecord.Entry entry) {
            if (entry.id().isAbove(cursor)) {
                entriesAbove++;
            } else if (entry.id().isAbove(group.start()) && !passed.contains(entry.origin())) {
                cursor = entry.id().previous();
            }
        }

        /**
         * The count of read entries, from which the restored group derives its lag; -1 if {@link #cursor} has moved
         * back. A group is <i>contended</i> if it has met entries out of order, or if two replicas have changed it
         * concurrently. Its stored count is then not exact, so the count is computed here.
         */
        long entriesRead(long entriesAdded) {
            if (!cursor.equals(group.cursor())) {
                return -1;
            }
            return group.isContended() ? entriesAdded - entriesAbove : group.entriesRead();
        }
    }

    /** @param records the records of the stream, in order. They are walked now, and again when they are written */
    RdbStreamWriter(Iterable<Element> records, RdbVersion version) {
        this.records = records;
        this.version = version;
        walk(this::count, this::keep);
    }

    static RdbType typeIn(RdbVersion version) {
        return switch (version) {
            case REDIS_5 -> RdbType.STREAM_WITHOUT_COUNTS;
            case REDIS_7_0 -> RdbType.STREAM_WITHOUT_ACTIVE_TIMES;
            case REDIS_7_2, REDIS_7_4, VALKEY_9 -> RdbType.STREAM;
        };
    }

    /** Passes on the entries, node by node, and the other records. */
    private void walk(Consumer<List<StreamRecord.Entry>> ofNode, Consumer<StreamRecord> ofOther) {
        List<StreamRecord.Entry> node = new ArrayList<>();
        long bytes = 0;
        for (Element element : records) {
            StreamRecord record = StreamRecords.decode(element);
            if (!(record instanceof StreamRecord.Entry entry)) {
                ofOther.accept(record);
                continue;
            }
            if (node.size() == NODE_ENTRIES || bytes >= NODE_BYTES) {
                ofNode.accept(node);
                node.clear();
                bytes = 0;
            }
            node.add(entry);
            bytes += element.sizeBytes();
        }
        if (!node.isEmpty()) {
            ofNode.accept(node);
        }
    }

    private void count(List<StreamRecord.Entry> node) {
        nodes++;
        for (StreamRecord.Entry entry : node) {
            if (!entry.id().isAbove(top)) {
                throw new CommandException("ERR two entries have the id " + entry.id() + ", which DUMP cannot express");
            }
            top = entry.id();
            first = entries++ == 0 ? top : first;
            hasAmbiguousLength |= entry.fields().stream().anyMatch(ListpackWriter::hasAmbiguousLength);
        }
    }

    private void keep(StreamRecord record) {
        switch (record) {
            case StreamRecord.Entry _ -> throw new IllegalArgumentException("entries are not kept");
            case StreamRecord.Meta found -> meta = found;
            case StreamRecord.Writer writer -> written += writer.count();
            case StreamRecord.Pending held -> listOf(pending, held.group()).add(held);
            case StreamRecord.Consumer consumer ->
                listOf(consumers, consumer.group()).add(consumer);
            case StreamRecord.Group group -> groups.add(new GroupPosition(group));
        }
    }

    private static <T> List<T> listOf(Map<Bytes, List<T>> lists, Bytes name) {
        return lists.computeIfAbsent(name, _ -> new ArrayList<>());
    }

    boolean hasAmbiguousLength() {
        return hasAmbiguousLength;
    }

    long entriesTimesGroups() {
        return entries * groups.size();
    }

    /** Writes the stream. Call this only once. */
    void writeTo(RdbOutput out) {
        out.length(nodes);
        walk(node -> writeNode(node, out), _ -> {});
        out.length(entries);
        writeId(top.max(meta.floor()), out);
        if (has(RdbType.STREAM_WITHOUT_ACTIVE_TIMES)) {
            writeId(first, out);
            writeId(meta.maxDeleted(), out);
            out.length(entriesAdded());
        }
        out.length(groups.size());
        groups.forEach(position -> writeGroup(position, out));
    }

    private boolean has(RdbType parts) {
        return typeIn(version).includes(parts);
    }

    private long entriesAdded() {
        return Math.max(entries, meta.addedOffset() + written);
    }

    private static void writeId(StreamId id, RdbOutput out) {
        out.length(id.millis()).length(id.sequence());
    }

    private void writeNode(List<StreamRecord.Entry> node, RdbOutput out) {
        StreamId base = node.getFirst().id();
        List<Bytes> usual = everyOther(node.getFirst(), 0);
        ListpackWriter items =
                new ListpackWriter(version).add(node.size()).add(0).add(usual.size());
        usual.forEach(items::add);
        items.add(0);
        for (StreamRecord.Entry entry : node) {
            groups.forEach(position -> position.see(entry));
            boolean isUsual = everyOther(entry, 0).equals(usual);
            List<Bytes> strings = isUsual ? everyOther(entry, 1) : entry.fields();
            items.add(isUsual ? RdbStreamReader.USUAL_FIELDS : 0)
                    .add(entry.id().millis() - base.millis())
                    .add(entry.id().sequence() - base.sequence());
            if (!isUsual) {
                items.add(strings.size() / 2);
            }
            strings.forEach(items::add);
            items.add(strings.size() + (isUsual ? 3L : 4L));
        }
        items.writeTo(out.string(base.bytes()));
    }

    private static List<Bytes> everyOther(StreamRecord.Entry entry, int from) {
        return IntStream.range(0, entry.fields().size() / 2)
                .mapToObj(pair -> entry.fields().get(2 * pair + from))
                .toList();
    }

    private void writeGroup(GroupPosition position, RdbOutput out) {
        Bytes digest = position.group.digest();
        List<StreamRecord.Pending> held = listOf(pending, digest);
        writeId(position.cursor, out.string(position.group.name()));
        if (has(RdbType.STREAM_WITHOUT_ACTIVE_TIMES)) {
            out.length(position.entriesRead(entriesAdded()));
        }
        out.length(held.size());
        Map<Bytes, List<StreamRecord.Pending>> byConsumer = new TreeMap<>();
        for (StreamRecord.Pending one : held) {
            out.raw(one.id().bytes())
                    .littleEndian(one.deliveredMillis(), Long.BYTES)
                    .length(one.deliveries());
            listOf(byConsumer, one.consumer()).add(one);
        }
        writeConsumers(digest, byConsumer, out);
    }

    /**
     * Writes the consumers of a group. A consumer that has pending entries is written even if it was deleted, which
     * another replica may have done concurrently.
     */
    private void writeConsumers(Bytes group, Map<Bytes, List<StreamRecord.Pending>> held, RdbOutput out) {
        SortedMap<Bytes, StreamRecord.Consumer> byName = new TreeMap<>();
        held.keySet().forEach(name -> byName.put(name, new StreamRecord.Consumer(group, name, 0, -1)));
        listOf(consumers, group).forEach(consumer -> byName.put(consumer.name(), consumer));
        out.length(byName.size());
        byName.forEach((name, consumer) -> {
            out.string(name).littleEndian(consumer.seenMillis(), Long.BYTES);
            if (has(RdbType.STREAM)) {
                out.littleEndian(consumer.activeMillis(), Long.BYTES);
            }
            out.length(listOf(held, name).size());
            listOf(held, name).forEach(one -> out.raw(one.id().bytes()));
        });
    }
}
