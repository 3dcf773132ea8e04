package io.dotkv.commands;

import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.kernel.Bytes;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/** The verbs that search the bits of a string, or treat them as integers. A change writes the whole string. */
final class BitVerbs {

    static final List<Verb> ALL = List.of(
            reader("bitpos", -3, BitVerbs::position),
            writer("bitfield", -2, EXCHANGES, STRING.event("setbit"), (words, slot) -> fields(words, slot, true)),
            reader("bitfield_ro", -2, (words, slot) -> fields(words, slot, false)));

    private enum FieldAction {
        GET,
        SET,
        INCRBY
    }

    private record FieldStep(FieldAction action, BitField field, long number, BitField.Overflow overflow) {

        static FieldStep parse(FieldAction action, Iterator<Bytes> rest, BitField.Overflow overflow) {
            Bytes type = Argument.next(rest);
            Bytes offset = Argument.next(rest);
            Bytes number = action == FieldAction.GET ? Argument.of(0) : Argument.next(rest);
            return new FieldStep(action, BitField.parse(type, offset), Argument.integer(number), overflow);
        }

        Reply apply(byte[] string) {
            long old = field.read(string);
            if (action == FieldAction.GET) {
                return Reply.of(old);
            }
            boolean sets = action == FieldAction.SET;
            OptionalLong result = field.fitted(
                    sets ? field.assigned(number) : BigInteger.valueOf(old).add(BigInteger.valueOf(number)), overflow);
            result.ifPresent(fitting -> field.write(string, fitting));
            return result.isEmpty() ? Reply.NIL : Reply.of(sets ? old : result.getAsLong());
        }
    }

    private BitVerbs() {}

    private static List<FieldStep> stepsOf(List<Bytes> words) {
        List<FieldStep> steps = new ArrayList<>();
        BitField.Overflow overflow = BitField.Overflow.WRAP;
        for (Iterator<Bytes> rest = words.iterator(); rest.hasNext(); ) {
            switch (Argument.option(rest.next())) {
                case "get" -> steps.add(FieldStep.parse(FieldAction.GET, rest, overflow));
                case "set" -> steps.add(FieldStep.parse(FieldAction.SET, rest, overflow));
                case "incrby" -> steps.add(FieldStep.parse(FieldAction.INCRBY, rest, overflow));
                case "overflow" -> overflow = BitField.Overflow.parse(Argument.next(rest));
                default -> throw CommandException.syntax();
            }
        }
        return steps;
    }

    private static Reply fields(List<Bytes> words, Slot slot, boolean mayWrite) {
        List<FieldStep> steps = stepsOf(words);
        long endBytes = steps.stream()
                .filter(step -> step.action() != FieldAction.GET)
                .mapToLong(step -> step.field().endBytes())
                .max()
                .orElse(0);
        CommandException.unless(mayWrite || endBytes == 0, "ERR BITFIELD_RO only supports the GET subcommand");
        byte[] old = SubstringVerbs.bytesOf(slot);
        slot.checkLength(endBytes);
        byte[] string = endBytes == 0 ? old : Arrays.copyOf(old, Math.max(old.length, (int) endBytes));
        ReplyItems items = new ReplyItems();
        steps.forEach(step -> items.add(step.apply(string)));
        if (!Arrays.equals(old, string)) {
            slot.putString(Bytes.wrap(string));
        }
        return items.array();
    }

    private static Reply position(List<Bytes> words, Slot slot) {
        long bit = Argument.integer(words.getFirst());
        CommandException.unless(bit == 0 || bit == 1, "ERR The bit argument must be 1 or 0.");
        if (words.size() > 4) {
            throw CommandException.syntax();
        }
        long start = words.size() > 1 ? Argument.integer(words.get(1)) : 0;
        int unitBits = words.size() > 3 ? SubstringVerbs.unitBits(words.get(3)) : Byte.SIZE;
        boolean hasEnd = words.size() > 2;
        long stop = hasEnd ? Argument.integer(words.get(2)) : Long.MAX_VALUE;
        Bytes string = slot.string();
        if (string == null) {
            return Reply.of(-bit);
        }
        long units = (long) string.length() * Byte.SIZE / unitBits;
        IndexRange range = IndexRange.of(start, Math.max(stop, -units), units);
        long end = (range.first() + range.count()) * unitBits;
        long found = find(string.array(), bit == 1, range.first() * unitBits, end);
        // Without an end, the string counts as followed by zeros.
        return Reply.of(found < end || (bit == 0 && !hasEnd && range.count() > 0) ? found : -1);
    }

    /** The offset of the first such bit, or else the end. */
    private static long find(byte[] string, boolean isSet, long from, long end) {
        for (long at = from - from % Byte.SIZE; at < end; at += Byte.SIZE) {
            int wanted = (SubstringVerbs.byteAt(string, at) ^ (isSet ? 0 : 0xff)) & (0xff >>> Math.max(0, from - at));
            if (wanted != 0) {
                return Math.min(end, at + Integer.numberOfLeadingZeros(wanted) - (Integer.SIZE - Byte.SIZE));
            }
        }
        return end;
    }
}
