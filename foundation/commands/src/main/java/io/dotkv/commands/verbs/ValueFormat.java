package io.dotkv.commands.verbs;

import io.dotkv.commands.list.ListPositions;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import io.dotkv.kernel.collections.StreamRecords;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * Encodes a Redis value of any type ({@link MemoryValue}) as one byte string, the <i>stored value</i>, which is how a
 * strict key holds it. A string is stored unchanged, unless it begins with the mark below.
 *
 * <pre>
 * mark          ff 'D' 'K' 'V' 00 01
 * string        mark, 't', the bytes
 * set           mark, 's', a name for each element
 * hash          mark, 'h', a name and a value for each
 *               mark, 'H', the key's expiry, and a name, a rank and a value for each, if a field expires
 * sorted set    mark, 'z', a name and a rank for each
 * list          mark, 'l', a value for each, in order
 * stream        mark, 'x', a name, a rank and a value for each record
 * </pre>
 *
 * A <i>rank</i> is the expiry of a field, a score, or the position of a record in a stream.
 * Each name, rank and value is preceded by its length, as a varint. The key's expiry has 8 bytes if the last field
 * expires before the key, because the stored value then expires with that field. Otherwise it has 0 bytes, and the key
 * has the expiry of the stored value.
 */
final class ValueFormat {

    private static final Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xff, 'D', 'K', 'V', 0, 1});

    private static final char EXPIRING_HASH = 'H';

    static final Bytes EXPIRING_HASH_MARK = MARK.concat(Bytes.wrap(new byte[] {EXPIRING_HASH}));

    private ValueFormat() {}

    static Bytes write(Kind kind, MemoryValue state) {
        if (kind == Kind.STRING && !state.string().startsWith(MARK)) {
            return state.string();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(MARK.array());
        boolean hasExpiries = state.hasExpiringFields();
        out.write(hasExpiries ? EXPIRING_HASH : kind.letter());
        if (hasExpiries) {
            writePart(
                    out,
                    state.endMillis() == state.expiresMillis()
                            ? Bytes.EMPTY
                            : Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                                    .putLong(state.expiresMillis())
                                    .array()));
        }
        out.writeBytes(state.string().array());
        state.walk(kind, Range.ALL, false, 0).forEachRemaining(element -> {
            if (kind.order() != Kind.Order.POSITION) {
                writePart(out, element.name());
            }
            if (hasExpiries || kind.hasScores() || kind.order() == Kind.Order.GIVEN) {
                writePart(out, element.rank());
            }
            if (kind.hasValues()) {
                writePart(out, element.value());
            }
        });
        return Bytes.wrap(out.toByteArray());
    }

    static boolean hasStreamOrFieldExpiry(Bytes stored) {
        int letter = stored.startsWith(MARK) && stored.length() > MARK.length() ? stored.array()[MARK.length()] : 0;
        return letter == EXPIRING_HASH || letter == Kind.STREAM.letter();
    }

    private static void writePart(ByteArrayOutputStream out, Bytes part) {
        int length = part.length();
        for (; length > 0x7f; length >>>= 7) {
            out.write(length | 0x80);
        }
        out.write(length);
        out.writeBytes(part.array());
    }

    /** Decodes a stored value into the edit that gives this value to an absent key. */
    static Edit read(Bytes stored) {
        if (stored.startsWith(MARK) && stored.length() > MARK.length() + 1) {
            ByteBuffer in = ByteBuffer.wrap(stored.array()).position(MARK.length());
            byte letter = in.get();
            try {
                if (letter == EXPIRING_HASH) {
                    return readExpiringHash(in);
                }
                for (Kind kind : Kind.values()) {
                    if (kind.letter() == letter) {
                        return read(kind, in);
                    }
                }
            } catch (BufferUnderflowException | IllegalArgumentException _) {
                // The bytes begin with the mark but are malformed, so they are read as a plain string.
            }
        }
        Edit edit = new Edit();
        edit.putString(stored);
        return edit;
    }

    private static Edit read(Kind kind, ByteBuffer in) {
        Edit edit = new Edit();
        for (int index = 0; in.hasRemaining(); index++) {
            if (kind == Kind.STRING) {
                edit.putString(readBytes(in, in.remaining()));
            } else {
                edit.put(kind, readElement(kind, index, in));
            }
        }
        return edit;
    }

    private static Edit readExpiringHash(ByteBuffer in) {
        Edit edit = new Edit();
        readTime(in).ifPresent(edit::expireAt);
        do {
            Bytes name = readPart(in);
            long millis = readTime(in).orElse(0);
            edit.put(Kind.HASH, Element.field(name, readPart(in)).expiring(millis));
        } while (in.hasRemaining());
        return edit;
    }

    private static OptionalLong readTime(ByteBuffer in) {
        Bytes part = readPart(in);
        return part.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(ByteBuffer.wrap(part.array()).getLong());
    }

    private static Element readElement(Kind kind, int index, ByteBuffer in) {
        Bytes name = kind.order() == Kind.Order.POSITION ? ListPositions.rank(index) : readPart(in);
        Bytes rank = switch (kind.order()) {
            case NONE -> Bytes.EMPTY;
            case SCORE -> Scores.encode(Scores.decode(readPart(in)));
            case POSITION -> name;
            case GIVEN -> readPart(in);
        };
        Element element = new Element(name, rank, kind.hasValues() ? readPart(in) : Bytes.EMPTY);
        if (kind == Kind.STREAM && !StreamRecords.isValid(element)) {
            throw new IllegalArgumentException("an element is no record of a stream");
        }
        return element;
    }

    private static Bytes readPart(ByteBuffer in) {
        long length = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            byte next = in.get();
            length |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return readBytes(in, length);
            }
        }
        throw new IllegalArgumentException("a length has at most five bytes");
    }

    private static Bytes readBytes(ByteBuffer in, long length) {
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) length];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }
}
