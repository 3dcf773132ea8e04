package io.dotkv.commands.rdb;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import java.util.function.LongFunction;

/** Reads the structures in which Redis packs many strings into one. An integer is read as its text. One thread. */
final class PackedStrings {

    static final int END = 0xff;

    /** A count in a header that stands for itself and all higher ones. */
    static final int MANY = 0xffff;

    private static final int LONG_LENGTH = 0xfe;
    private static final String WRONG_SIZE = "a packed collection has the wrong size";
    private static final String UNKNOWN = "a packed element has an unknown encoding";

    private final RdbInput in;
    private final long announced;
    private final boolean hasEndMark;
    private final LongFunction<Bytes> readItem;
    private long index;

    private PackedStrings(RdbInput in, long announced, boolean hasEndMark, LongFunction<Bytes> readItem) {
        this.in = in;
        this.announced = announced;
        this.hasEndMark = hasEndMark;
        this.readItem = readItem;
    }

    static PackedStrings listpack(RdbInput in) {
        RdbInput.require(in.remaining() == in.littleEndian(4), WRONG_SIZE);
        return new PackedStrings(in, in.littleEndian(2) & MANY, true, _ -> listpackItem(in));
    }

    static PackedStrings ziplist(RdbInput in) {
        RdbInput.require(in.remaining() == in.littleEndian(4), WRONG_SIZE);
        RdbInput.require(in.littleEndian(4) > 0, WRONG_SIZE);
        return new PackedStrings(in, in.littleEndian(2) & MANY, true, _ -> ziplistItem(in));
    }

    static PackedStrings intset(RdbInput in) {
        int width = (int) in.littleEndian(4);
        RdbInput.require(width == 2 || width == 4 || width == 8, UNKNOWN);
        return new PackedStrings(in, in.littleEndian(4), false, _ -> Argument.of(in.littleEndian(width)));
    }

    static PackedStrings zipmap(RdbInput in) {
        int pairs = in.next();
        return new PackedStrings(in, pairs < LONG_LENGTH ? 2L * pairs : MANY, true, at -> {
            long length = shortOrLong(in);
            int unused = at % 2 == 0 ? 0 : in.next();
            Bytes item = in.raw(length);
            in.raw(unused);
            return item;
        });
    }

    boolean hasNext() {
        if (hasEndMark ? in.peek() != END : in.remaining() > 0) {
            return true;
        }
        RdbInput.require(in.remaining() <= 1 && (index == announced || announced == MANY), WRONG_SIZE);
        return false;
    }

    Bytes next() {
        RdbInput.require(hasNext(), "a packed collection ends within an element");
        return readItem.apply(index++);
    }

    long nextInteger() {
        return Argument.asInteger(next()).orElseThrow(() -> RdbInput.damaged("an integer is missing"));
    }

    private static long shortOrLong(RdbInput in) {
        int first = in.next();
        return first == LONG_LENGTH ? in.littleEndian(4) : first;
    }

    /** An item is followed by its own length, seven bits to a byte. */
    private static Bytes listpackItem(RdbInput in) {
        int before = in.remaining();
        Bytes item = listpackValue(in, in.next());
        int length = before - in.remaining();
        long told = in.next();
        while (told < length) {
            told = (told << 7) | (in.next() & 0x7f);
        }
        RdbInput.require(told == length, WRONG_SIZE);
        return item;
    }

    private static Bytes listpackValue(RdbInput in, int code) {
        if (code < 0x80) {
            return Argument.of(code);
        } else if (code < 0xc0) {
            return in.raw(code & 0x3f);
        } else if (code < 0xe0) {
            return Argument.of(((code << 27) >> 19) | in.next());
        } else if (code <= 0xf0) {
            return in.raw(code == 0xf0 ? in.littleEndian(4) : ((code & 0x0f) << Byte.SIZE) | in.next());
        }
        RdbInput.require(code <= 0xf4, UNKNOWN);
        return Argument.of(in.littleEndian(code == 0xf4 ? 8 : (code & 3) + 1));
    }

    /** An item begins with the length of the one before it. */
    private static Bytes ziplistItem(RdbInput in) {
        shortOrLong(in);
        if (in.peek() < 0xc0) {
            return in.raw(in.length());
        }
        int code = in.next();
        return Argument.of(
                switch (code) {
                    case 0xfe -> in.littleEndian(1);
                    case 0xc0 -> in.littleEndian(2);
                    case 0xf0 -> in.littleEndian(3);
                    case 0xd0 -> in.littleEndian(4);
                    case 0xe0 -> in.littleEndian(8);
                    default -> {
                        RdbInput.require(code > 0xf0 && code != END, UNKNOWN);
                        yield code - 0xf1;
                    }
                });
    }
}
