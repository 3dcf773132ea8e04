package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the leaves of a key and its strings and elements. The <i>path</i> of a leaf is the bytes that name
 * its place in the key. A <i>kind</i> is a Redis type, and is stored as follows:
 *
 * <pre>
 * string       the newest plain value, plus the key's counter and decimal shares. Concurrent HyperLogLogs unite
 * set          the key's add-wins set
 * hash         the key's map. A field is its newest register, plus its counter and its decimal shares
 * sorted set   9, name, 2: a score     9, name, 3: an actor's share of the increments, as an exact decimal
 * list         10, id, 2: the length of the position, the position, the value
 * stream       15, name, 2: the length of the rank, the rank, the value
 * </pre>
 *
 * The last three lines have the form "path: payload", and their numbers are the type codes in the path. <i>Decimal
 * shares</i> hold increments such as those of {@code INCRBYFLOAT}, and have the type code 16. A <i>record</i> of a
 * stream is an entry, or bookkeeping such as a consumer group. Its <i>rank</i> is its sort key.
 *
 * <p>Of concurrent values, scores and positions, the newest counts. A leaf that cannot be decoded counts as empty or 0.
 */
public final class ElementLeaves {

    private static final byte VALUE = (byte) DataType.LAST_WRITE.code();
    private static final byte SHARE = (byte) DataType.COUNTER.code();
    private static final byte DECIMAL = PlainLeaves.DECIMAL.array()[0];
    private static final int MAX_SHARE_BYTES = 1_024;
    private static final int MAX_SHARE_SCALE = 1_100;

    private static final @Nullable Kind[] BY_CODE = new Kind[1 << Byte.SIZE];

    static {
        ElementRows.kinds().forEach(kind -> BY_CODE[kind.pathCode()] = kind);
        BY_CODE[PlainLeaves.HEADER.array()[0]] = Kind.STRING;
        BY_CODE[PageLeaves.PAGE] = Kind.STRING;
    }

    private ElementLeaves() {}

    /** The data type of the leaves that store a kind of collection. */
    public static DataType typeOf(Kind kind) {
        return Arrays.stream(DataType.values())
                .filter(type -> type.code() == kind.pathCode())
                .findFirst()
                .orElseThrow();
    }

    /** The Redis type that a leaf belongs to; null for heads, flags, remove-wins sets and last-write registers. */
    public static @Nullable Kind kindOf(Leaf leaf) {
        byte[] path = leaf.path().array();
        return path.length == 0 || path[0] == SHARE || path[0] == DECIMAL ? Kind.STRING : kindOf(path[0]);
    }

    /** The Redis type that the leaves of a data type belong to; null if there is none. */
    public static @Nullable Kind kindOf(DataType type) {
        return type == DataType.REGISTER || type == DataType.COUNTER ? Kind.STRING : kindOf(type.code());
    }

    static @Nullable Kind kindOf(int code) {
        return BY_CODE[code & 0xff];
    }

    /** The common prefix of the paths of an element's leaves. */
    public static Bytes pathOf(Kind kind, Bytes name) {
        ByteWriter writer = new ByteWriter(pathBytes(name));
        writer.writeByte(kind.pathCode());
        writer.writeBytes(name);
        return Bytes.wrap(writer.toByteArray());
    }

    private static int pathBytes(Bytes name) {
        return 1 + ByteWriter.varintBytes(name.length()) + name.length();
    }

    private static boolean isOnlyName(Kind kind) {
        return !kind.isOrdered() && !kind.hasValues();
    }

    static Bytes valuePath(Kind kind, Bytes name) {
        return isOnlyName(kind) ? pathOf(kind, name) : pathOf(kind, name).concat(Bytes.wrap(new byte[] {VALUE}));
    }

    static Bytes sharePath(Kind kind, Bytes name) {
        return pathOf(kind, name).concat(Bytes.wrap(new byte[] {SHARE}));
    }

    static Bytes decimalPath(Bytes field) {
        return pathOf(Kind.HASH, field).concat(PlainLeaves.DECIMAL);
    }

    /** Whether the leaves at a path are shares of the decimal increments of a key or a field. */
    public static boolean isDecimal(Bytes path) {
        return !path.isEmpty()
                && path.array()[path.length() - 1] == DECIMAL
                && (path.length() == 1 || path.equals(decimalPath(nameIn(path))));
    }

    /**
     * Whether these leaves have integer increments that readers do not see, because the value is a number but no
     * integer. Adding a decimal share at this path would make those increments count. For example, the value 1.5 with a
     * concurrent increment of 1 reads as 1.5. With a further decimal share of 0.25 it would read as 2.75, not as 1.75.
     */
    static boolean hidesIncrements(List<Leaf> leaves, Bytes decimalPath) {
        Parts parts = Parts.of(leaves, decimalPath.length() - 1);
        return !parts.shares.isEmpty() && !parts.string().equals(parts.decimalSum());
    }

    public static Bytes nameOf(Leaf leaf) {
        return nameIn(leaf.path());
    }

    private static Bytes nameIn(Bytes path) {
        try {
            ByteReader reader = new ByteReader(path.array());
            reader.readByte();
            return reader.readBytes();
        } catch (MalformedException e) {
            return Bytes.EMPTY;
        }
    }

    /** The leaves of a kind by the names of their elements, in the order in which the elements were first written. */
    public static SequencedMap<Bytes, List<Leaf>> byName(Kind kind, List<Leaf> leaves) {
        SequencedMap<Bytes, List<Leaf>> named = LinkedHashMap.newLinkedHashMap(leaves.size());
        List<Leaf> oldestFirst = new ArrayList<>(leaves);
        oldestFirst.sort(Leaf.NEWEST_FIRST.reversed());
        for (Leaf leaf : oldestFirst) {
            if (kindOf(leaf) == kind) {
                named.computeIfAbsent(nameOf(leaf), _ -> new ArrayList<>(1)).add(leaf);
            }
        }
        return named;
    }

    /** Decodes one element from its leaves. The list must not be empty. */
    public static Element element(Kind kind, List<Leaf> leaves) {
        Bytes name = nameOf(leaves.getFirst());
        if (isOnlyName(kind)) {
            return Element.member(name);
        }
        Parts parts = Parts.of(leaves, pathBytes(name));
        return switch (kind.order()) {
            case SCORE -> Element.scored(name, parts.score());
            case POSITION -> item(name, parts.value());
            case GIVEN -> recordOf(name, parts, leaves);
            case NONE -> Element.field(name, parts.string());
        };
    }

    /** The element whose leaves are all in its own row, with its expiry. */
    public static Element elementOfRow(Kind kind, List<Leaf> leaves) {
        Element element = element(kind, leaves);
        long millis = expiryOfRow(kind, leaves);
        return millis == 0 ? element : element.expiring(millis);
    }

    /** When the last of the leaves of an element row is gone; 0 for never, and for all kinds but the hash. */
    public static long expiryOfRow(Kind kind, List<Leaf> leaves) {
        long last = 0;
        for (Leaf leaf : leaves) {
            if (kind != Kind.HASH || leaf.expiresMillis() == 0) {
                return 0;
            }
            last = Math.max(last, leaf.expiresMillis());
        }
        return last;
    }

    private static Element recordOf(Bytes name, Parts parts, List<Leaf> leaves) {
        Element record = item(name, parts.value());
        if (leaves.size() > 1) {
            for (Leaf leaf : leaves) {
                record = StreamRecords.merged(record, item(name, leaf.payload()));
            }
        }
        return record;
    }

    /** The newest value among the leaves of one element; null if the element has only increments. */
    static @Nullable Leaf newestValue(List<Leaf> leaves) {
        return Parts.of(leaves, pathBytes(nameOf(leaves.getFirst()))).newest;
    }

    /** Whether another row supersedes an element's value, by a newer value or by the removal mark of a newer value. */
    public static boolean hasLost(Leaf leaf, Row other) {
        return !other.leaves().isEmpty() && !Addition.isCounter(leaf.path()) && Marks.hasLost(leaf, other.leaves());
    }

    /** The string of a key with these leaves. Not for a {@link PagedString}, which is stored in pieces. */
    public static Bytes string(List<Leaf> leaves) {
        return leaves.size() == 1 ? sum(leaves) : HyperLogLog.merged(sum(leaves), leaves);
    }

    /** The newest plain value among these leaves, plus the increments among them. */
    static Bytes sum(List<Leaf> leaves) {
        return leaves.size() == 1 && leaves.getFirst().path().isEmpty()
                ? leaves.getFirst().payload()
                : Parts.of(
                                leaves.stream()
                                        .filter(leaf -> kindOf(leaf) == Kind.STRING)
                                        .toList(),
                                0)
                        .string();
    }

    static Bytes payloadOf(Kind kind, Element element) {
        return switch (kind.order()) {
            case NONE -> element.value();
            case SCORE -> element.rank();
            case POSITION, GIVEN -> payloadOfItem(element);
        };
    }

    private static Bytes payloadOfItem(Element element) {
        ByteWriter writer = new ByteWriter((int) element.sizeBytes());
        writer.writeBytes(element.rank());
        writer.writeRaw(element.value().array());
        return Bytes.wrap(writer.toByteArray());
    }

    private static Element item(Bytes name, @Nullable Bytes payload) {
        try {
            ByteReader reader = new ByteReader(payload == null ? new byte[0] : payload.array());
            return new Element(name, reader.readBytes(), Bytes.wrap(reader.readRaw(reader.remaining())));
        } catch (MalformedException e) {
            return Element.member(name);
        }
    }

    /** A share of a score or of a decimal: the scale, and the digits in two's complement. */
    static Bytes encodeShare(BigDecimal share) {
        BigDecimal shortest = share.stripTrailingZeros();
        byte[] digits = shortest.unscaledValue().toByteArray();
        return Bytes.wrap(ByteBuffer.allocate(Short.BYTES + digits.length)
                .putShort((short) shortest.scale())
                .put(digits)
                .array());
    }

    /** The sum of the shares of one score or decimal, less what their cancels take away. */
    private static BigDecimal sumOfShares(List<Leaf> leaves) {
        BigDecimal sum = Cancels.takenFrom(leaves).negate();
        for (Leaf leaf : leaves) {
            sum = CancelLeaves.isCancel(leaf) ? sum : sum.add(decodeShare(leaf.payload()));
        }
        return sum;
    }

    static BigDecimal decodeShare(Bytes share) {
        Bytes payload = Spans.amountIn(share);
        int digits = payload.length() - Short.BYTES;
        int scale = digits > 0 ? ByteBuffer.wrap(payload.array()).getShort() : 0;
        return digits < 1 || digits > MAX_SHARE_BYTES || Math.abs(scale) > MAX_SHARE_SCALE
                ? BigDecimal.ZERO
                : new BigDecimal(new BigInteger(payload.array(), Short.BYTES, digits), scale);
    }

    /** The newest value of a string or an element, and the shares of its increments. */
    private record Parts(@Nullable Leaf newest, List<Leaf> shares, List<Leaf> decimals) {

        @Nullable
        Bytes value() {
            return newest == null ? null : newest.payload();
        }

        /** @param at the index of the type code in the path of each leaf */
        static Parts of(List<Leaf> leaves, int at) {
            Leaf newest = null;
            List<Leaf> shares = new ArrayList<>(0);
            List<Leaf> decimals = new ArrayList<>(0);
            for (Leaf leaf : leaves) {
                byte[] path = leaf.path().array();
                int type = path.length == at + 1 ? path[at] : path.length == 0 ? VALUE : 0;
                if (type == SHARE) {
                    shares.add(leaf);
                } else if (type == DECIMAL) {
                    decimals.add(leaf);
                } else if ((type == VALUE || type == DataType.REGISTER.code())
                        && (newest == null || Leaf.NEWEST_FIRST.compare(leaf, newest) < 0)) {
                    newest = leaf;
                }
            }
            return new Parts(newest, shares, decimals);
        }

        /** A value that is no integer hides the increments that were concurrent with it. */
        Bytes string() {
            Bytes value = value();
            if (!decimals.isEmpty()) {
                return decimalSum();
            } else if (shares.isEmpty()) {
                return value == null ? Bytes.EMPTY : value;
            }
            try {
                long base = value == null ? 0 : Long.parseLong(new String(value.array(), StandardCharsets.ISO_8859_1));
                return Bytes.utf8(Long.toString(Counter.value(base, shares)));
            } catch (NumberFormatException | MalformedException e) {
                return value == null ? Bytes.EMPTY : value;
            }
        }

        /** The value plus its integer and decimal shares. A value that is no number is returned unchanged. */
        Bytes decimalSum() {
            BigDecimal sum = Decimals.parse(value());
            if (sum == null) {
                return Objects.requireNonNull(value());
            }
            sum = sum.add(sumOfShares(decimals));
            try {
                return Decimals.format(sum.add(new BigDecimal(Counter.exactSum(shares))));
            } catch (MalformedException e) {
                return Decimals.format(sum);
            }
        }

        double score() {
            Bytes value = value();
            double base = value == null || value.length() != Scores.BYTES ? 0 : Scores.decode(value);
            if (shares.isEmpty() || !Double.isFinite(base)) {
                return Double.isNaN(base) ? 0 : base;
            }
            return new BigDecimal(base).add(sumOfShares(shares)).doubleValue();
        }
    }
}
