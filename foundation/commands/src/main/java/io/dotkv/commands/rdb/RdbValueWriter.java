package io.dotkv.commands.rdb;

import io.dotkv.commands.verbs.StringPart;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Writes one value in the plainest encoding of its kind. It walks the elements twice, because counts come first, and
 * keeps none of them but the groups of a stream. One thread.
 */
final class RdbValueWriter {

    /** Redis takes no later expiry of a field. */
    private static final long LAST_OF_REDIS_MILLIS = (1L << 46) - 1;

    private final Kind kind;
    private final Iterable<Element> elements;
    private final RdbVersion version;
    private final @Nullable RdbStreamWriter stream;
    private long count;
    private int stringBytes;
    private long earliestMillis = Long.MAX_VALUE;

    /**
     * @param elements in their order. A string is one element, or one for each {@link StringPart}
     * @throws CommandException if RDB cannot express them
     */
    RdbValueWriter(Kind kind, Iterable<Element> elements, RdbVersion version) {
        this.kind = kind;
        this.elements = elements;
        this.version = version;
        this.stream = kind == Kind.STREAM ? new RdbStreamWriter(elements, version) : null;
        if (stream == null) {
            elements.forEach(this::count);
        }
    }

    private void count(Element element) {
        count++;
        if (kind == Kind.STRING) {
            stringBytes = StringPart.of(element).end();
        }
        if (kind == Kind.HASH && element.expiresMillis() != 0) {
            earliestMillis = Math.min(earliestMillis, Math.min(element.expiresMillis(), LAST_OF_REDIS_MILLIS));
        }
    }

    boolean hasExpiringFields() {
        return earliestMillis != Long.MAX_VALUE;
    }

    /** See {@link ListpackWriter#hasAmbiguousLength}. */
    boolean hasAmbiguousLength() {
        return stream != null && stream.hasAmbiguousLength();
    }

    /** The work of writing a stream. */
    long entriesTimesGroups() {
        return stream == null ? 0 : stream.entriesTimesGroups();
    }

    RdbType type() {
        return switch (kind) {
            case STRING -> RdbType.STRING;
            case LIST -> RdbType.LIST;
            case SET -> RdbType.SET;
            case SORTED_SET -> RdbType.ZSET;
            case STREAM -> RdbStreamWriter.typeIn(version);
            case HASH -> {
                if (!hasExpiringFields() || !version.hasFieldExpiries()) {
                    yield RdbType.HASH;
                }
                yield version == RdbVersion.VALKEY_9 ? RdbType.HASH_WITH_EXPIRIES : RdbType.HASH_WITH_RELATIVE_EXPIRIES;
            }
        };
    }

    /** Writes what follows the type, and in a file the name. */
    void writeTo(RdbOutput out) {
        if (stream != null) {
            stream.writeTo(out);
            return;
        } else if (kind == Kind.STRING) {
            writeString(out);
            return;
        }
        RdbType type = type();
        if (type == RdbType.HASH_WITH_RELATIVE_EXPIRIES) {
            out.littleEndian(earliestMillis, Long.BYTES);
        }
        out.length(count);
        elements.forEach(element -> write(element, type, out));
    }

    private void writeString(RdbOutput out) {
        out.length(stringBytes);
        int written = 0;
        for (Element element : elements) {
            StringPart part = StringPart.of(element);
            out.zeros(part.offset() - written).raw(part.bytes());
            written = part.end();
        }
    }

    private void write(Element element, RdbType type, RdbOutput out) {
        if (type == RdbType.HASH_WITH_RELATIVE_EXPIRIES) {
            long millis = Math.min(element.expiresMillis(), LAST_OF_REDIS_MILLIS);
            out.length(millis == 0 ? 0 : millis - earliestMillis + 1);
        }
        if (kind.hasNames()) {
            out.string(element.name());
        }
        if (kind.hasValues()) {
            out.string(element.value());
        }
        if (kind.hasScores()) {
            out.littleEndian(Double.doubleToLongBits(element.score()), Long.BYTES);
        } else if (type == RdbType.HASH_WITH_EXPIRIES) {
            long millis = element.expiresMillis();
            out.littleEndian(millis == 0 ? DumpedValue.NO_EXPIRY : millis, Long.BYTES);
        }
    }
}
