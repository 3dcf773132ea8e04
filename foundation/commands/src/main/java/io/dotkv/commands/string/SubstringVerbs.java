package io.dotkv.commands.string;

import static io.dotkv.commands.Behavior.CHANGES;
import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Patches;
import java.nio.ByteBuffer;
import java.util.List;

/** The verbs for bytes and bits of a string. */
public final class SubstringVerbs {

    public static final List<Verb> ALL = List.of(
            reader("strlen", 2, (_, slot) -> Reply.of(slot.stringLength())),
            writer(
                    "append",
                    3,
                    CHANGES,
                    STRING.event("append"),
                    (words, slot) -> write(slot, Patches.Type.APPEND, slot.stringLength(), words.getFirst())),
            reader("getrange", 4, SubstringVerbs::getRange),
            reader("substr", 4, SubstringVerbs::getRange),
            writer("setrange", 4, CHANGES, STRING.event("setrange"), SubstringVerbs::setRange),
            reader("getbit", 3, SubstringVerbs::getBit),
            writer("setbit", 4, EXCHANGES, STRING.event("setbit"), SubstringVerbs::setBit),
            reader("bitcount", -2, SubstringVerbs::countBits));

    private static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";
    private static final String BAD_BIT = "ERR bit is not an integer or out of range";

    private SubstringVerbs() {}

    /** Unlike in a list, an end index that lies before the string selects the first byte of the string. */
    private static IndexRange within(long start, long stop, long length) {
        return start < 0 && stop < 0 && start > stop
                ? new IndexRange(0, 0)
                : IndexRange.of(start, stop < 0 ? Math.max(0, stop + length) : stop, length);
    }

    private static Reply getRange(List<Bytes> words, Slot slot) {
        long start = Argument.integer(words.get(0));
        long stop = Argument.integer(words.get(1));
        IndexRange range = within(start, stop, slot.stringLength());
        return Reply.of(Bytes.wrap(slot.stringPart(range.first(), range.count())));
    }

    private static Reply setRange(List<Bytes> words, Slot slot) {
        long offset = Argument.integer(words.get(0));
        CommandException.unless(offset >= 0, "ERR offset is out of range");
        return words.get(1).isEmpty()
                ? Reply.of(slot.stringLength())
                : write(slot, Patches.Type.BYTES, offset, words.get(1));
    }

    /** Replies with the new length. */
    private static Reply write(Slot slot, Patches.Type type, long offset, Bytes part) {
        int length = slot.stringLength();
        slot.checkCarried(part.length());
        slot.patchString(type, offset, part);
        return Reply.of(Math.max(length, offset + part.length()));
    }

    static long bitOffset(Bytes word) {
        long offset = Argument.integer(word, 0, BAD_OFFSET);
        CommandException.unless(offset < 1L << Integer.SIZE, BAD_OFFSET);
        return offset;
    }

    static int maskOf(long offset) {
        return 0x80 >>> (offset % Byte.SIZE);
    }

    static int byteAt(byte[] bytes, long offset) {
        return offset / Byte.SIZE < bytes.length ? bytes[(int) (offset / Byte.SIZE)] : 0;
    }

    private static Reply getBit(List<Bytes> words, Slot slot) {
        long offset = bitOffset(words.getFirst());
        return Reply.of((slot.stringPart(offset / Byte.SIZE, 1)[0] & maskOf(offset)) != 0);
    }

    private static Reply setBit(List<Bytes> words, Slot slot) {
        long offset = bitOffset(words.get(0));
        long bit = Argument.integer(words.get(1), 0, BAD_BIT);
        CommandException.unless(bit <= 1, BAD_BIT);
        int old = slot.stringPart(offset / Byte.SIZE, 1)[0];
        int changed = bit == 1 ? old | maskOf(offset) : old & ~maskOf(offset);
        if (changed != old || offset / Byte.SIZE >= slot.stringLength()) {
            slot.patchString(Patches.Type.BITS, offset / Byte.SIZE, Bytes.wrap(new byte[] {(byte) changed}));
        }
        return Reply.of((old & maskOf(offset)) != 0);
    }

    private static Reply countBits(List<Bytes> words, Slot slot) {
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        long start = words.isEmpty() ? 0 : Argument.integer(words.get(0));
        int unitBits = words.size() == 3 ? unitBits(words.get(2)) : Byte.SIZE;
        long stop = words.size() < 2 ? Long.MAX_VALUE : Argument.integer(words.get(1));
        IndexRange range = within(start, stop, (long) slot.stringLength() * Byte.SIZE / unitBits);
        if (range.count() == 0) {
            return Reply.of(0);
        }
        long from = range.first() * unitBits;
        long to = from + range.count() * unitBits;
        byte[] part = slot.stringPart(from / Byte.SIZE, Math.ceilDiv(to, Byte.SIZE) - from / Byte.SIZE);
        part[0] = (byte) (part[0] & (0xff >>> (from % Byte.SIZE)));
        part[part.length - 1] = (byte) (part[part.length - 1] & (0xff << Math.floorMod(-to, Byte.SIZE)));
        long count = 0;
        ByteBuffer rest = ByteBuffer.wrap(part);
        while (rest.hasRemaining()) {
            count += Long.bitCount(rest.remaining() >= Long.BYTES ? rest.getLong() : rest.get() & 0xff);
        }
        return Reply.of(count);
    }

    /** The bits of the unit {@code BYTE} or {@code BIT}. */
    public static int unitBits(Bytes word) {
        return switch (Argument.option(word)) {
            case "byte" -> Byte.SIZE;
            case "bit" -> 1;
            default -> throw CommandException.syntax();
        };
    }
}
