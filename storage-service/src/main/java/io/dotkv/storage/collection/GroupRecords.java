package io.dotkv.storage.collection;

import com.google.common.primitives.Longs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a replica derives from the records of the consumer groups of a stream. {@link IndexedGroups} reads it. Groups
 * and consumers stand as digests in these keys:
 *
 * <pre>
 * 1                       number of groups
 * 2 group                 number of consumers
 * 3 group                 number of pending entries
 * 4 group, consumer       number of pending entries, and the name of the consumer
 * 5 group, consumer, id   digest of the record of a pending entry
 * </pre>
 *
 * <p>A number that is 0 is not stored. Only the records up to {@link IndexHeader#groupsUpTo} count.
 */
final class GroupRecords {

    private static final int GROUPS = 1;
    private static final int CONSUMERS = 2;
    private static final int PENDING = 3;
    private static final int PENDING_OF_CONSUMER = 4;
    private static final int PENDING_ID = 5;

    /** A stored number, or a change of one. Only that of a consumer has a name. */
    record Count(long number, Bytes name) {

        static Count of(Overlay.Entry entry) {
            byte[] value = entry.value().array();
            return new Count(
                    Longs.fromByteArray(value), Bytes.wrap(Arrays.copyOfRange(value, Long.BYTES, value.length)));
        }

        Count plus(long more) {
            return new Count(number + more, name);
        }

        byte[] encode() {
            return Bytes.wrap(Longs.toByteArray(number)).concat(name).array();
        }
    }

    private final Bytes prefix;
    private final IndexHeader header;
    private final Engine engine;
    private final Overlay entries;

    /** Changes of numbers that are not staged yet. They add up here, so a batch reads each number at most once. */
    private final Map<Bytes, Count> changes = new TreeMap<>();

    GroupRecords(byte[] prefix, IndexHeader header, Engine engine, KnownGaps gaps) {
        this.prefix = Bytes.wrap(prefix);
        this.header = header;
        this.engine = engine;
        this.entries = new Overlay(gaps);
    }

    /** Whether a change of the record with this order has to be {@linkplain #tally tallied}. */
    boolean follows(Bytes order) {
        return StreamRecords.OF_GROUPS.contains(order)
                && (header.groupsUpTo == null || order.compareTo(header.groupsUpTo) <= 0);
    }

    /** A record has come, for 1, or gone, for -1. */
    void tally(Element element, Bytes digest, int sign) {
        switch (StreamRecords.decodeIfReadable(element)) {
            case StreamRecord.Group _ -> change(keyOf(GROUPS, Bytes.EMPTY), Bytes.EMPTY, sign);
            case StreamRecord.Consumer consumer -> change(keyOf(CONSUMERS, consumer.group()), Bytes.EMPTY, sign);
            case StreamRecord.Pending pending -> {
                Bytes owner = pending.group().concat(Element.digestOf(pending.consumer()));
                change(keyOf(PENDING, pending.group()), Bytes.EMPTY, sign);
                change(keyOf(PENDING_OF_CONSUMER, owner), pending.consumer(), sign);
                byte[] key = keyOf(owner, pending.id()).array();
                if (sign > 0) {
                    entries.put(key, digest.array());
                } else {
                    entries.delete(key);
                }
            }
            case StreamRecord.Entry _, StreamRecord.Meta _, StreamRecord.Writer _ -> {}
            case null -> {}
        }
    }

    private void change(Bytes key, Bytes name, int sign) {
        changes.merge(key, new Count(sign, name), (earlier, _) -> earlier.plus(sign));
    }

    /** The orders of the records that do not count yet. */
    Range missing() {
        Bytes upTo = header.groupsUpTo;
        return upTo == null || upTo.isEmpty() ? StreamRecords.OF_GROUPS : new Range(Range.above(upTo), null);
    }

    /** Takes the first of the {@linkplain #missing missing} records. */
    void extend(Element element) {
        tally(element, Element.digestOf(element.name()), 1);
        header.groupsUpTo = element.order();
    }

    void completed() {
        header.groupsUpTo = null;
    }

    boolean isComplete() {
        return header.groupsUpTo == null;
    }

    /** Stages the changed numbers, which must precede any read. After a damaged number all records are missing. */
    void settle() {
        try {
            changes.forEach(this::stage);
            changes.clear();
        } catch (DamagedDataException e) {
            wipe();
            header.groupsUpTo = Bytes.EMPTY;
        }
    }

    private void stage(Bytes key, Count change) {
        if (change.number != 0) {
            Count sum = change.plus(numberAt(key));
            if (sum.number == 0) {
                entries.delete(key.array());
            } else {
                entries.put(key.array(), sum.encode());
            }
        }
    }

    long groupCount() {
        return numberAt(keyOf(GROUPS, Bytes.EMPTY));
    }

    long consumerCount(Bytes group) {
        return numberAt(keyOf(CONSUMERS, group));
    }

    long pendingCount(Bytes group) {
        return numberAt(keyOf(PENDING, group));
    }

    long pendingCount(Bytes group, Bytes consumer) {
        return numberAt(keyOf(PENDING_OF_CONSUMER, group.concat(Element.digestOf(consumer))));
    }

    private long numberAt(Bytes key) {
        Overlay.Entry entry = entries.get(engine, key);
        return entry == null ? 0 : Count.of(entry).number;
    }

    /** The {@link Count} of each consumer that has pending entries. */
    Overlay.Walk walkCounts(Bytes group) {
        byte[] highest = new byte[Element.DIGEST_BYTES];
        Arrays.fill(highest, (byte) 0xff);
        Bytes first = keyOf(PENDING_OF_CONSUMER, group);
        return walk(first, first.concat(Bytes.wrap(highest)));
    }

    /** The digests of the records of a consumer's pending entries between two ids, which are included. */
    Overlay.Walk walkPending(Bytes group, Bytes consumer, StreamId first, StreamId last) {
        Bytes owner = group.concat(Element.digestOf(consumer));
        return walk(keyOf(owner, first), keyOf(owner, last));
    }

    private Overlay.Walk walk(Bytes first, Bytes last) {
        return entries.walk(engine, first.array(), Range.above(last).array(), false);
    }

    void wipe() {
        changes.clear();
        entries.wipe();
    }

    /** It can change the header. */
    void addTo(Engine.Batch batch) {
        settle();
        entries.addTo(batch, prefix.array(), OrderIndex.successor(prefix).array());
    }

    void written() {
        entries.written();
    }

    private Bytes keyOf(Bytes owner, StreamId id) {
        return keyOf(PENDING_ID, owner.concat(id.bytes()));
    }

    private Bytes keyOf(int tag, Bytes rest) {
        return prefix.concat(Bytes.wrap(new byte[] {(byte) tag})).concat(rest);
    }
}
