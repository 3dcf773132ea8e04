package io.dotkv.redis.rdb;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Multimaps;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.PassedOrigins;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes the records of a stream as {@link RdbStreamReader} reads them. One thread. */
final class RdbStreamWriter {

    private static final int NODE_ENTRIES = 100;
    private static final long MAX_ENTRIES_TIMES_GROUPS = 10_000_000;

    private final RdbOutput out;
    private final List<StreamRecord.Entry> entries = new ArrayList<>();
    private final List<StreamRecord.Group> groups = new ArrayList<>();
    private final ListMultimap<Bytes, StreamRecord.Pending> pending = ArrayListMultimap.create();
    private final ListMultimap<Bytes, StreamRecord.Consumer> consumers = ArrayListMultimap.create();
    private StreamRecord.Meta meta = StreamRecord.Meta.NONE;
    private long written;

    /** @param records in their order */
    RdbStreamWriter(List<Element> records, RdbOutput out) {
        this.out = out;
        for (Element record : records) {
            switch (StreamRecords.decode(record)) {
                case StreamRecord.Entry entry -> {
                    if (!entry.id().isAbove(top())) {
                        throw new CommandException(
                                "ERR two entries have the id " + entry.id() + ", which DUMP cannot express");
                    }
                    entries.add(entry);
                }
                case StreamRecord.Meta found -> meta = found;
                case StreamRecord.Writer writer -> written += writer.count();
                case StreamRecord.Pending held -> pending.put(held.group(), held);
                case StreamRecord.Consumer consumer -> consumers.put(consumer.group(), consumer);
                case StreamRecord.Group group -> groups.add(group);
            }
        }
    }

    private StreamId top() {
        return entries.isEmpty() ? StreamId.ZERO : entries.getLast().id();
    }

    void write() {
        CommandException.unless(
                (long) entries.size() * groups.size() <= MAX_ENTRIES_TIMES_GROUPS,
                "ERR for DUMP, the entries of a stream times its groups are at most " + MAX_ENTRIES_TIMES_GROUPS);
        out.length(Math.ceilDiv(entries.size(), NODE_ENTRIES));
        Lists.partition(entries, NODE_ENTRIES).forEach(this::writeNode);
        out.length(entries.size());
        writeId(top().max(meta.floor()));
        writeId(entries.isEmpty() ? StreamId.ZERO : entries.getFirst().id());
        writeId(meta.maxDeleted());
        out.length(entriesAdded()).length(groups.size());
        groups.forEach(this::writeGroup);
    }

    private long entriesAdded() {
        return Math.max(entries.size(), meta.addedOffset() + written);
    }

    /** The counter of a contended group is not exact, and the restored group derives its lag from that counter. */
    private long entriesRead(StreamRecord.Group group) {
        return group.isContended()
                ? entriesAdded()
                        - entries.stream()
                                .filter(entry -> entry.id().isAbove(group.cursor()))
                                .count()
                : group.entriesRead();
    }

    private void writeId(StreamId id) {
        out.length(id.millis()).length(id.sequence());
    }

    private void writeNode(List<StreamRecord.Entry> node) {
        StreamId base = node.getFirst().id();
        List<Bytes> usual = everyOther(node.getFirst(), 0);
        ListpackWriter items = new ListpackWriter().add(node.size()).add(0).add(usual.size());
        usual.forEach(items::add);
        items.add(0);
        for (StreamRecord.Entry entry : node) {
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

    private static List<Bytes> everyOther(StreamRecord.Entry entry, int first) {
        return Lists.transform(Lists.partition(entry.fields(), 2), pair -> pair.get(first));
    }

    private void writeGroup(StreamRecord.Group group) {
        StreamId cursor = cursorOf(group);
        List<StreamRecord.Pending> held = pending.get(group.digest());
        out.string(group.name());
        writeId(cursor);
        out.length(cursor.equals(group.cursor()) ? entriesRead(group) : -1).length(held.size());
        held.forEach(one -> out.raw(one.id().bytes())
                .littleEndian(one.deliveredMillis(), Long.BYTES)
                .length(one.deliveries()));
        writeConsumers(group.digest(), Multimaps.index(held, StreamRecord.Pending::consumer));
    }

    /** A payload has only a cursor, so that moves back before an entry which came late and is not yet delivered. */
    private StreamId cursorOf(StreamRecord.Group group) {
        PassedOrigins passed = new PassedOrigins(group.passed());
        return entries.stream()
                .takeWhile(entry -> !entry.id().isAbove(group.cursor()))
                .filter(entry -> entry.id().isAbove(group.start()) && !passed.contains(entry.origin()))
                .findFirst()
                .map(late -> late.id().previous())
                .orElse(group.cursor());
    }

    /** After a fault, an entry can be pending for a consumer that the other side has deleted. */
    private void writeConsumers(Bytes group, ListMultimap<Bytes, StreamRecord.Pending> held) {
        SortedMap<Bytes, StreamRecord.Consumer> byName = new TreeMap<>();
        held.keySet().forEach(name -> byName.put(name, new StreamRecord.Consumer(group, name, 0, -1)));
        consumers.get(group).forEach(consumer -> byName.put(consumer.name(), consumer));
        out.length(byName.size());
        byName.forEach((name, consumer) -> {
            out.string(name)
                    .littleEndian(consumer.seenMillis(), Long.BYTES)
                    .littleEndian(consumer.activeMillis(), Long.BYTES)
                    .length(held.get(name).size());
            held.get(name).forEach(one -> out.raw(one.id().bytes()));
        });
    }
}
