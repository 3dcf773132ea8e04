package io.dotkv.redis.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamRecord;
import io.dotkv.kernel.collections.StreamRecords;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.LongStream;

/**
 * All that one key holds. Its payload is the {@linkplain RdbType type}, the value, two bytes of the RDB version, and
 * the CRC-64 of all these.
 *
 * @param elements as the verb {@code .page} gives them. A string is one element
 */
public record DumpedValue(Kind kind, List<Element> elements) {

    static final long NO_EXPIRY = -1;

    private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;
    private static final long JONES_POLYNOMIAL = 0x95ac9329ac4bc9b5L;
    private static final long[] REMAINDERS =
            LongStream.range(0, 256).map(DumpedValue::remainderOf).toArray();

    /**
     * @param token a random number, which identifies the writer of a stream's entries
     * @throws CommandException if the payload is damaged, of an unknown type, or too large
     */
    public static DumpedValue decode(Bytes payload, long token, PayloadBudget budget) {
        RdbInput in = opened(payload, budget);
        int version =
                ByteBuffer.wrap(payload.array()).order(ByteOrder.LITTLE_ENDIAN).getChar(in.remaining());
        RdbType type = RdbType.of(in.next(), version);
        return new DumpedValue(type.kind, new PayloadReader(in, type, budget).read(token));
    }

    /** Checks the version and the checksum, and gives what precedes them. */
    static RdbInput opened(Bytes payload, PayloadBudget budget) {
        ByteBuffer all = ByteBuffer.wrap(payload.array()).order(ByteOrder.LITTLE_ENDIAN);
        int end = payload.length() - FOOTER_BYTES;
        CommandException.unless(
                end >= 0
                        && RdbType.isPlausibleVersion(all.getChar(end))
                        && all.getLong(end + Short.BYTES) == checksum(payload),
                "ERR DUMP payload version or checksum are wrong");
        return new RdbInput(payload.array(), end, budget);
    }

    /** The payload, in the plainest encoding of the kind. */
    public Bytes encode(PayloadBudget budget) {
        RdbType type = type();
        RdbOutput out = new RdbOutput(FOOTER_BYTES
                + elements.stream()
                        .mapToInt(element -> (int) element.sizeBytes() + Long.BYTES)
                        .sum());
        out.code(type.code);
        switch (kind) {
            case STRING -> out.string(elements.getFirst().value());
            case STREAM -> new RdbStreamWriter(elements, out).write();
            case LIST, SET, HASH, SORTED_SET -> {
                out.length(elements.size());
                elements.forEach(element -> write(element, type, out));
            }
        }
        budget.buffer(out.size());
        return sealed(
                out,
                kind == Kind.STREAM && elements.stream().anyMatch(DumpedValue::needsValkey9)
                        ? RdbType.VALKEY_9
                        : type.version());
    }

    private static boolean needsValkey9(Element record) {
        return StreamRecords.decode(record) instanceof StreamRecord.Entry entry
                && entry.fields().stream().anyMatch(ListpackWriter::needsValkey9);
    }

    private RdbType type() {
        return switch (kind) {
            case STRING -> RdbType.STRING;
            case LIST -> RdbType.LIST;
            case SET -> RdbType.SET;
            case SORTED_SET -> RdbType.ZSET;
            case STREAM -> RdbType.STREAM;
            case HASH ->
                elements.stream().allMatch(field -> field.expiresMillis() == 0)
                        ? RdbType.HASH
                        : RdbType.HASH_WITH_EXPIRIES;
        };
    }

    private void write(Element element, RdbType type, RdbOutput out) {
        if (kind.hasNames()) {
            out.string(element.name());
        }
        if (kind.hasValues()) {
            out.string(element.value());
        }
        if (kind.hasScores()) {
            out.littleEndian(Double.doubleToLongBits(element.score()), Long.BYTES);
        } else if (type == RdbType.HASH_WITH_EXPIRIES) {
            out.littleEndian(element.expiresMillis() == 0 ? NO_EXPIRY : element.expiresMillis(), Long.BYTES);
        }
    }

    /** Appends the version and the checksum. */
    static Bytes sealed(RdbOutput out, int version) {
        Bytes payload = out.littleEndian(version, Short.BYTES)
                .littleEndian(0, Long.BYTES)
                .toBytes();
        ByteBuffer.wrap(payload.array())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(payload.length() - Long.BYTES, checksum(payload));
        return payload;
    }

    /** Of all but the last eight bytes. */
    private static long checksum(Bytes payload) {
        long crc = 0;
        for (int at = 0; at < payload.length() - Long.BYTES; at++) {
            crc = REMAINDERS[(int) ((crc ^ payload.array()[at]) & 0xff)] ^ (crc >>> Byte.SIZE);
        }
        return crc;
    }

    private static long remainderOf(long oneByte) {
        long remainder = oneByte;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            remainder = (remainder >>> 1) ^ ((remainder & 1) * JONES_POLYNOMIAL);
        }
        return remainder;
    }
}
