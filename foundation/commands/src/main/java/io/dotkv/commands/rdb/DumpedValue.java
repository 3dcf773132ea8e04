package io.dotkv.commands.rdb;

import io.dotkv.commands.CommandException;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * All that one key holds. Its payload is the {@linkplain RdbType type}, the value, two bytes of the RDB version, and
 * the CRC-64 of all these.
 *
 * @param elements as the verb {@code .page} gives them. A string is one element
 */
public record DumpedValue(Kind kind, List<Element> elements) {

    static final long NO_EXPIRY = -1;

    private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;
    private static final long MAX_ENTRIES_TIMES_GROUPS = 10_000_000;

    /**
     * @param token a random number, which identifies the writer of a stream's entries
     * @throws CommandException if the payload is damaged, of an unknown type, or too large
     */
    public static DumpedValue decode(Bytes payload, long token, ValueBudget budget) {
        RdbInput in = opened(payload, budget);
        int version =
                ByteBuffer.wrap(payload.array()).order(ByteOrder.LITTLE_ENDIAN).getChar(in.remaining());
        RdbType type = RdbType.of(in.next(), version);
        List<Element> elements = new ArrayList<>();
        Set<Bytes> names = new TreeSet<>();
        Consumer<Element> kept = element -> {
            RdbInput.require(type.kind == Kind.LIST || names.add(element.name()), "an element occurs twice");
            elements.add(budget.keep(element));
        };
        new RdbValueReader(in, type, kept).read(token);
        RdbInput.require(in.remaining() == 0, "bytes follow the value");
        RdbInput.require(!elements.isEmpty(), "the collection is empty");
        return new DumpedValue(type.kind, elements);
    }

    /** Checks the version and the checksum, and gives what precedes them. */
    static RdbInput opened(Bytes payload, ValueBudget budget) {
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
    public Bytes encode(ValueBudget budget) {
        RdbValueWriter value = new RdbValueWriter(kind, elements, RdbVersion.VALKEY_9);
        CommandException.unless(
                value.entriesTimesGroups() <= MAX_ENTRIES_TIMES_GROUPS,
                "ERR for DUMP, the entries of a stream times its groups are at most " + MAX_ENTRIES_TIMES_GROUPS);
        RdbOutput out = new RdbOutput(FOOTER_BYTES
                + elements.stream()
                        .mapToInt(element -> (int) element.sizeBytes() + Long.BYTES)
                        .sum());
        value.writeTo(out.code(value.type().code));
        budget.buffer(out.size());
        return sealed(
                out,
                (value.hasAmbiguousLength() ? RdbVersion.VALKEY_9 : value.type().version()).number());
    }

    /** The payload of a type and a value that are encoded already. */
    public static Bytes sealed(Bytes typeAndValue, int version) {
        return sealed(new RdbOutput(typeAndValue.length() + FOOTER_BYTES).raw(typeAndValue), version);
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
        return Crc64.after(0, payload.array(), payload.length() - Long.BYTES);
    }
}
