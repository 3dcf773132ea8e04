package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.KeyState;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.Scores;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * A {@link MemoryValue} as one stored value. A string is itself, unless it begins with the mark.
 *
 * <pre>
 * mark          ff 'D' 'K' 'V' 00 01
 * string        mark, 't', the bytes
 * set           mark, 's', a name for each element
 * hash          mark, 'h', a name and a value for each
 * sorted set    mark, 'z', a name and a rank for each
 * list          mark, 'l', a value for each, in order
 * </pre>
 *
 * Each name, rank and value follows its length, which has seven bits in a byte, the low ones first.
 */
final class ValueFormat {

    private static final Bytes MARK = Bytes.wrap(new byte[] {(byte) 0xff, 'D', 'K', 'V', 0, 1});

    private ValueFormat() {}

    private static char letterOf(Kind kind) {
        return switch (kind) {
            case STRING -> 't';
            case SET -> 's';
            case HASH -> 'h';
            case SORTED_SET -> 'z';
            case LIST -> 'l';
        };
    }

    static Bytes write(Kind kind, KeyState state) {
        if (kind == Kind.STRING && !state.string().startsWith(MARK)) {
            return state.string();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(MARK.array());
        out.write(letterOf(kind));
        out.writeBytes(state.string().array());
        state.walk(kind, Range.ALL, false, 0).forEachRemaining(element -> {
            writePart(out, kind == Kind.LIST ? element.value() : element.name());
            if (kind == Kind.HASH || kind == Kind.SORTED_SET) {
                writePart(out, kind == Kind.HASH ? element.value() : element.rank());
            }
        });
        return Bytes.wrap(out.toByteArray());
    }

    private static void writePart(ByteArrayOutputStream out, Bytes part) {
        int length = part.length();
        for (; length > 0x7f; length >>>= 7) {
            out.write(length | 0x80);
        }
        out.write(length);
        out.writeBytes(part.array());
    }

    /** The edit that makes the value of an absent key. */
    static Edit read(Bytes stored) {
        if (stored.startsWith(MARK) && stored.length() > MARK.length() + 1) {
            ByteBuffer in = ByteBuffer.wrap(stored.array()).position(MARK.length());
            byte letter = in.get();
            try {
                for (Kind kind : Kind.values()) {
                    if (letterOf(kind) == letter) {
                        return read(kind, in);
                    }
                }
            } catch (BufferUnderflowException | IllegalArgumentException _) {
                // Another client has written bytes that only begin like a collection.
            }
        }
        Edit edit = new Edit();
        edit.putString(stored);
        return edit;
    }

    private static Edit read(Kind kind, ByteBuffer in) {
        Edit edit = new Edit();
        for (int index = 0; in.hasRemaining(); index++) {
            switch (kind) {
                case STRING -> edit.putString(readBytes(in, in.remaining()));
                case SET -> edit.put(kind, Element.member(readPart(in)));
                case HASH -> edit.put(kind, Element.field(readPart(in), readPart(in)));
                case SORTED_SET -> edit.put(kind, Element.scored(readPart(in), Scores.decode(readPart(in))));
                case LIST -> {
                    Bytes position = ListPositions.rank(index);
                    edit.put(kind, new Element(position, position, readPart(in)));
                }
            }
        }
        return edit;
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
