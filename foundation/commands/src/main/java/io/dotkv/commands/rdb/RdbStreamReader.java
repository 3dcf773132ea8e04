package io.dotkv.commands.rdb;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads a stream into its records, with all entries under one new writer. One thread.
 *
 * <pre>
 * stream   nodes, length, last id, first id, highest deleted id, entries added, groups, producers
 * node     base id, and a listpack: live entries, deleted entries, the usual field names with their count, 0, entries
 * entry    flags, id minus the base id, the values of the usual fields or a count and pairs, its number of items
 * group    name, last delivered id, entries read, pending ids with time and count, consumers with their pending ids,
 *          the pending ids that XNACK has released
 * </pre>
 */
final class RdbStreamReader {

    static final int USUAL_FIELDS = 2;
    private static final int DELETED = 1;

    /** A pending entry that is later than so many is kept without its origin, and is found by its id. */
    private static final int MAX_KEPT_IDS = 250_000;

    /** The consumers come after all pending entries of a group, which wait for them in memory. */
    private static final int MAX_PENDING = 1_000_000;

    private static final int PENDING_BYTES = 25;

    private final RdbInput in;
    private final RdbType type;
    private final long token;
    private final Consumer<StreamRecord> records;
    private final List<StreamId> ids = new ArrayList<>();
    private long entries;
    private StreamId top = StreamId.ZERO;

    private record Delivered(long millis, long count) {}

    RdbStreamReader(RdbInput in, RdbType type, long token, Consumer<StreamRecord> records) {
        this.in = in;
        this.type = type;
        this.token = token;
        this.records = records;
    }

    void read() {
        in.repeat(this::readNode);
        requireIfWhole(in.length() == entries, "the stream has the wrong length");
        StreamId last = id();
        StreamId maxDeleted = StreamId.ZERO;
        long added = entries;
        if (type != RdbType.STREAM_WITHOUT_COUNTS) {
            var _ = id();
            maxDeleted = id();
            added = in.length();
        }
        RdbInput.require(added >= entries && !top.isAbove(last), "the stream has more entries than were added");
        if (entries > 0) {
            records.accept(new StreamRecord.Writer(0, token, entries, top, StreamId.ZERO));
        }
        records.accept(new StreamRecord.Meta(last, maxDeleted, added - entries));
        in.repeat(this::readGroup);
        if (type.includes(RdbType.STREAM_WITH_PRODUCERS)) {
            skipProducers();
        }
    }

    /**
     * What Redis keeps for {@code XADD IDMP}, which DotKV does not have: two settings, the producers with a name and an
     * id for each recent entry, and two counts.
     */
    private void skipProducers() {
        in.length();
        in.length();
        in.repeat(() -> {
            in.string();
            in.repeat(() -> {
                in.string();
                var _ = id();
            });
        });
        in.length();
        in.length();
    }

    /** Counts do not add up after a part was skipped. */
    private void requireIfWhole(boolean isWell, String why) {
        RdbInput.require(isWell || in.skippedBytes() > 0, why);
    }

    private StreamId id() {
        return new StreamId(in.length(), in.length());
    }

    private static StreamId rawId(RdbInput from) {
        return new StreamId(from.bigEndian(Long.BYTES), from.bigEndian(Long.BYTES));
    }

    private void readNode() {
        StreamId base = rawId(in.nested());
        in.nested(packed -> readEntries(PackedStrings.listpack(packed), base));
    }

    private void readEntries(PackedStrings items, StreamId base) {
        long left = items.nextInteger() + items.nextInteger();
        List<Bytes> usual = fields(items, 1);
        RdbInput.require(items.nextInteger() == 0, "a node of the stream has a damaged header");
        for (; items.hasNext(); left--) {
            readEntry(items, base, usual);
        }
        RdbInput.require(left == 0, "a node of the stream has the wrong length");
    }

    private void readEntry(PackedStrings items, StreamId base, List<Bytes> usual) {
        long flags = items.nextInteger();
        StreamId id = new StreamId(base.millis() + items.nextInteger(), base.sequence() + items.nextInteger());
        List<Bytes> fields = (flags & USUAL_FIELDS) == 0
                ? fields(items, 2)
                : usual.stream().flatMap(name -> Stream.of(name, items.next())).toList();
        RdbInput.require(items.nextInteger() > 0 && !fields.isEmpty(), "an entry of the stream has no fields");
        if ((flags & DELETED) == 0) {
            RdbInput.require(id.isAbove(top), "the ids of the stream do not ascend");
            top = id;
            if (++entries <= MAX_KEPT_IDS) {
                ids.add(id);
            }
            records.accept(new StreamRecord.Entry(id, new StreamRecord.Origin(token, entries), fields));
        }
    }

    private List<Bytes> fields(PackedStrings items, int itemsOfEach) {
        long count = items.nextInteger();
        RdbInput.require(count >= 0, "a count of fields is negative");
        in.budget().checkCount(count);
        RdbInput.require(count <= Integer.MAX_VALUE, "a count of fields is too high");
        return Stream.generate(items::next).limit(count * itemsOfEach).toList();
    }

    private void readGroup() {
        StreamRecord.Group group =
                StreamRecord.Group.after(in.string(), id(), type == RdbType.STREAM_WITHOUT_COUNTS ? -1 : in.length());
        Map<StreamId, Delivered> unowned = new TreeMap<>();
        in.repeat(() -> {
            Delivered earlier = unowned.put(rawId(in), new Delivered(in.littleEndian(Long.BYTES), in.length()));
            RdbInput.require(earlier == null, "an entry is pending twice");
            in.budget().checkCount(unowned.size());
            if (unowned.size() > MAX_PENDING) {
                in.noteSkipped((long) PENDING_BYTES * unowned.size());
                unowned.clear();
            }
        });
        Bytes digest = group.digest();
        in.repeat(() -> readConsumer(digest, unowned));
        if (type.includes(RdbType.STREAM_WITH_RELEASED_ENTRIES)) {
            // Redis too shows these entries with an empty name as their consumer.
            readPending(digest, Bytes.EMPTY, unowned);
        }
        requireIfWhole(unowned.isEmpty(), "a pending entry has no consumer");
        records.accept(group);
    }

    private void readConsumer(Bytes group, Map<StreamId, Delivered> unowned) {
        Bytes name = in.string();
        long seenMillis = in.littleEndian(Long.BYTES);
        long activeMillis = type.includes(RdbType.STREAM) ? in.littleEndian(Long.BYTES) : seenMillis;
        records.accept(new StreamRecord.Consumer(group, name, seenMillis, activeMillis));
        readPending(group, name, unowned);
    }

    private void readPending(Bytes group, Bytes name, Map<StreamId, Delivered> unowned) {
        in.repeat(() -> {
            StreamId id = rawId(in);
            Delivered delivered = unowned.remove(id);
            if (delivered == null) {
                requireIfWhole(false, "a consumer holds an entry that is not pending");
                return;
            }
            int index = Collections.binarySearch(ids, id);
            StreamRecord.Origin origin =
                    index < 0 ? StreamRecord.Origin.UNKNOWN : new StreamRecord.Origin(token, index + 1L);
            records.accept(new StreamRecord.Pending(group, id, origin, name, delivered.millis(), delivered.count()));
        });
    }
}
