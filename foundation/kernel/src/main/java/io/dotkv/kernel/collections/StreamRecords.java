package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamRecord.Consumer;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Group;
import io.dotkv.kernel.collections.StreamRecord.Meta;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import io.dotkv.kernel.collections.StreamRecord.Writer;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain StreamRecord records} of a stream as elements. Name and rank begin with the tag of the record's type,
 * so each type is one range of the collection. Entries ascend by their ids, and the other records by their names.
 *
 * <pre>
 * entry     name 1, token, number    rank 1, id
 * meta      name 2                   rank 2
 * writer    name 3, actor            rank 3
 * pending   name 4, group, id        rank 4
 * consumer  name 5, group, consumer  rank 5
 * group     name 6, group            rank 6
 * </pre>
 */
public final class StreamRecords {

    private static final int ENTRY = 1;
    private static final int META = 2;
    private static final int WRITER = 3;
    private static final int PENDING = 4;
    private static final int CONSUMER = 5;
    private static final int GROUP = 6;

    /** No writer counts so far, and sums of such numbers do not overflow. */
    private static final long MAX_NUMBER = 1L << 60;

    public static final Range ENTRIES = new Range(tag(ENTRY), tag(ENTRY + 1));
    public static final Range WRITERS = new Range(tag(WRITER), tag(WRITER + 1));
    public static final Range GROUPS = new Range(tag(GROUP), tag(GROUP + 1));
    public static final Bytes META_NAME = tag(META);

    /** The groups, their consumers and their pending entries. */
    public static final Range OF_GROUPS = new Range(tag(PENDING), null);

    private StreamRecords() {}

    /** Whether a name, a rank or an order is that of an entry. */
    public static boolean isEntry(Bytes nameOrRank) {
        return nameOrRank.startsWith(ENTRIES.from());
    }

    /** The id in the order of an entry. */
    public static StreamId idIn(Bytes order) {
        ByteBuffer id = ByteBuffer.wrap(order.array()).position(1);
        return new StreamId(id.getLong(), id.getLong());
    }

    /** The entries between two ids, which are included. */
    public static Range entries(StreamId first, StreamId last) {
        return new Range(rankOf(first), beyond(rankOf(last)));
    }

    /** The pending entries of a group between two ids, which are included. */
    public static Range pending(Bytes group, StreamId first, StreamId last) {
        return new Range(
                tag(PENDING).concat(pendingName(group, first)),
                beyond(tag(PENDING).concat(pendingName(group, last))));
    }

    public static Range consumers(Bytes group) {
        Bytes prefix = tag(CONSUMER).concat(consumerName(group, Bytes.EMPTY));
        return new Range(prefix, beyond(prefix));
    }

    public static Bytes entryName(Origin origin) {
        return tag(ENTRY).concat(bytesOf(origin.token())).concat(bytesOf(origin.number()));
    }

    public static Bytes writerName(long actor) {
        return tag(WRITER).concat(bytesOf(actor));
    }

    public static Bytes pendingName(Bytes group, StreamId id) {
        return tag(PENDING).concat(group).concat(id.bytes());
    }

    public static Bytes consumerName(Bytes group, Bytes consumer) {
        return tag(CONSUMER).concat(group).concat(consumer);
    }

    public static Bytes groupName(Bytes group) {
        return tag(GROUP).concat(group);
    }

    public static Bytes nameOf(StreamRecord record) {
        return switch (record) {
            case Entry entry -> entryName(entry.origin());
            case Meta _ -> META_NAME;
            case Writer writer -> writerName(writer.actor());
            case Pending pending -> pendingName(pending.group(), pending.id());
            case Consumer consumer -> consumerName(consumer.group(), consumer.name());
            case Group group -> groupName(group.digest());
        };
    }

    public static Element encode(StreamRecord record) {
        ByteWriter value = new ByteWriter(64);
        switch (record) {
            case Entry entry -> entry.fields().forEach(value::writeBytes);
            case Meta meta -> {
                writeId(value, meta.floor());
                writeId(value, meta.maxDeleted());
                value.writeVarint(meta.addedOffset());
            }
            case Writer writer -> {
                writeOrigin(value, new Origin(writer.token(), writer.count()));
                writeId(value, writer.latest());
                writeId(value, writer.lastAutomatic());
            }
            case Pending pending -> {
                writeOrigin(value, pending.origin());
                value.writeBytes(pending.consumer());
                value.writeVarint(pending.deliveredMillis());
                value.writeVarint(pending.deliveries());
            }
            case Consumer consumer -> {
                value.writeVarint(consumer.seenMillis());
                value.writeVarint(consumer.activeMillis());
            }
            case Group group -> writeGroup(value, group);
        }
        Bytes name = nameOf(record);
        return new Element(
                name,
                record instanceof Entry entry ? rankOf(entry.id()) : tag(name.array()[0]),
                Bytes.wrap(value.toByteArray()));
    }

    /** Whether an element from outside is exactly the encoding of a record. */
    public static boolean isValid(Element element) {
        try {
            return encode(read(element)).equals(element);
        } catch (MalformedException _) {
            return false;
        }
    }

    /** The record of a {@linkplain #isValid valid} element. */
    public static StreamRecord decode(Element element) {
        try {
            return read(element);
        } catch (MalformedException e) {
            throw new IllegalArgumentException("an element of a stream is no record", e);
        }
    }

    /** The record of an element; null if it is malformed. */
    public static @Nullable StreamRecord decodeIfReadable(Element element) {
        try {
            return read(element);
        } catch (MalformedException _) {
            return null;
        }
    }

    /**
     * What two concurrent versions of a record read as. The newer one counts, but no id goes back. A higher cursor
     * skips nothing, because the entries below it that the newer group has not passed are late.
     */
    public static Element merged(Element newer, Element older) {
        if (isEntry(newer.name())) {
            return newer;
        }
        StreamRecord kept = decodeIfReadable(newer);
        StreamRecord other = decodeIfReadable(older);
        if (kept instanceof Group group && other instanceof Group lost) {
            StreamId cursor = group.cursor().max(lost.cursor());
            return encode(
                    new Group(group.name(), group.start(), cursor, group.entriesRead(), group.passed()).contended());
        } else if (kept instanceof Meta meta && other instanceof Meta lost) {
            return encode(new Meta(
                    meta.floor().max(lost.floor()), meta.maxDeleted().max(lost.maxDeleted()), meta.addedOffset()));
        }
        return newer;
    }

    private static StreamRecord read(Element element) throws MalformedException {
        ByteReader name = new ByteReader(element.name().array());
        ByteReader value = new ByteReader(element.value().array());
        return switch (name.readByte()) {
            case ENTRY -> readEntry(name, new ByteReader(element.rank().array()), value);
            case META -> new Meta(readId(value), readId(value), value.readVarint());
            case WRITER ->
                new Writer(name.readLong(), value.readLong(), number(value.readVarint()), readId(value), readId(value));
            case PENDING ->
                new Pending(
                        readDigest(name),
                        readId(name),
                        readOrigin(value),
                        value.readBytes(),
                        value.readVarint(),
                        value.readVarint());
            case CONSUMER ->
                new Consumer(
                        readDigest(name),
                        Bytes.wrap(name.readRaw(name.remaining())),
                        value.readVarint(),
                        value.readVarint());
            case GROUP ->
                new Group(value.readBytes(), readId(value), readId(value), value.readVarint(), readPassed(value));
            default -> throw new MalformedException("unknown type of record");
        };
    }

    private static Entry readEntry(ByteReader name, ByteReader rank, ByteReader value) throws MalformedException {
        List<Bytes> fields = new ArrayList<>();
        do {
            fields.add(value.readBytes());
            fields.add(value.readBytes());
        } while (value.remaining() > 0);
        rank.readByte();
        return new Entry(readId(rank), new Origin(name.readLong(), number(name.readLong())), fields);
    }

    private static void writeGroup(ByteWriter value, Group group) {
        value.writeBytes(group.name());
        writeId(value, group.start());
        writeId(value, group.cursor());
        value.writeVarint(group.entriesRead());
        for (StreamRecord.Run run : group.passed()) {
            writeOrigin(value, run.first());
            value.writeVarint(run.lastNumber());
        }
    }

    private static List<StreamRecord.Run> readPassed(ByteReader value) throws MalformedException {
        List<StreamRecord.Run> passed = new ArrayList<>();
        while (value.remaining() > 0) {
            passed.add(new StreamRecord.Run(readOrigin(value), number(value.readVarint())));
        }
        return passed;
    }

    private static void writeOrigin(ByteWriter value, Origin origin) {
        value.writeLong(origin.token());
        value.writeVarint(origin.number());
    }

    private static Origin readOrigin(ByteReader value) throws MalformedException {
        return new Origin(value.readLong(), number(value.readVarint()));
    }

    private static long number(long read) throws MalformedException {
        if (read < 0 || read > MAX_NUMBER) {
            throw new MalformedException("the number of an entry is out of range");
        }
        return read;
    }

    private static void writeId(ByteWriter value, StreamId id) {
        value.writeRaw(id.bytes().array());
    }

    private static StreamId readId(ByteReader from) throws MalformedException {
        return new StreamId(from.readLong(), from.readLong());
    }

    private static Bytes readDigest(ByteReader name) throws MalformedException {
        return Bytes.wrap(name.readRaw(Element.DIGEST_BYTES));
    }

    private static Bytes rankOf(StreamId id) {
        return tag(ENTRY).concat(id.bytes());
    }

    /** The least bound above all orders with a prefix, which begins with a tag. */
    private static Bytes beyond(Bytes prefix) {
        int length = prefix.length();
        while (prefix.array()[length - 1] == -1) {
            length--;
        }
        byte[] bound = Arrays.copyOf(prefix.array(), length);
        bound[length - 1]++;
        return Bytes.wrap(bound);
    }

    private static Bytes bytesOf(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Bytes tag(int tag) {
        return Bytes.wrap(new byte[] {(byte) tag});
    }
}
