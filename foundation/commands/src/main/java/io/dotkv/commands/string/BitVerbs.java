package io.dotkv.commands.string;

import static io.dotkv.commands.Behavior.EXCHANGES;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.reader;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.IndexRange;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyItems;
import io.dotkv.commands.Slot;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Patches;
import io.dotkv.kernel.types.PagedString;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/** The verbs that search the bits of a string, or treat them as integers. */
public final class BitVerbs {

    public static final List<Verb> ALL = List.of(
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

        /** Whether this subcommand changes no more than {@code SETBIT} does. */
        boolean keepsToOneBit() {
            return action == FieldAction.GET || (action == FieldAction.SET && field.bits() == 1);
        }

        /** @param changed the bytes that the subcommands so far have changed, by their offsets */
        Reply apply(Slot slot, SortedMap<Integer, Byte> changed) {
            int first = (int) (field.offset() / Byte.SIZE);
            byte[] stored = slot.stringPart(first, field.endBytes() - first);
            byte[] part = stored.clone();
            SortedMap<Integer, Byte> within = changed.subMap(first, first + part.length);
            within.forEach((offset, each) -> part[offset - first] = each);
            Reply reply = apply(new BitField(field.isSigned(), field.bits(), field.offset() % Byte.SIZE), part);
            within.clear();
            for (int at = 0; at < part.length; at++) {
                if (part[at] != stored[at]) {
                    changed.put(first + at, part[at]);
                }
            }
            return reply;
        }

        private Reply apply(BitField local, byte[] string) {
            long old = local.read(string);
            if (action == FieldAction.GET) {
                return Reply.of(old);
            }
            boolean sets = action == FieldAction.SET;
            OptionalLong result = field.fitted(
                    sets ? field.assigned(number) : BigInteger.valueOf(old).add(BigInteger.valueOf(number)), overflow);
            result.ifPresent(fitting -> local.write(string, fitting));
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
        int length = slot.stringLength();
        slot.checkStringLength(endBytes);
        SortedMap<Integer, Byte> changed = new TreeMap<>();
        ReplyItems items = new ReplyItems();
        steps.forEach(step -> items.add(step.apply(slot, changed)));
        if (!changed.isEmpty() || endBytes > length) {
            List<Patches.Patch> patches = new ArrayList<>(List.of(new Patches.Patch((int) endBytes, Bytes.EMPTY)));
            changed.forEach((offset, each) -> patches.add(new Patches.Patch(offset, Bytes.wrap(new byte[] {each}))));
            boolean areBits = steps.stream().allMatch(FieldStep::keepsToOneBit);
            slot.edit().patchString(new Patches(areBits ? Patches.Type.BITS : Patches.Type.BYTES, patches));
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
        if (!slot.holds(Kind.STRING)) {
            return Reply.of(-bit);
        }
        long units = (long) slot.stringLength() * Byte.SIZE / unitBits;
        IndexRange range = IndexRange.of(start, Math.max(stop, -units), units);
        long end = (range.first() + range.count()) * unitBits;
        long from = range.first() * unitBits;
        long searchedEnd = Math.min(end, from + (long) PagedString.MAX_WHOLE_BYTES * Byte.SIZE);
        long found = find(slot, bit == 1, from, searchedEnd);
        CommandException.unless(found < searchedEnd || searchedEnd == end, Allowance.STRING_TOO_LONG);
        // If the client gives no end index, the string counts as followed by zeros.
        return Reply.of(found < end || (bit == 0 && !hasEnd && range.count() > 0) ? found : -1);
    }

    /**
     * The offset of the first bit with the wanted value, or {@code end} if there is none. The string is read in parts
     * that double in size, so the cost is proportional to the distance to that bit.
     */
    private static long find(Slot slot, boolean isSet, long from, long end) {
        long start = from - from % Byte.SIZE;
        for (long bits = (long) PagedString.PAGE_BYTES * Byte.SIZE; start < end; start += bits, bits *= 2) {
            long count = Math.min(bits, end - start);
            byte[] part = slot.stringPart(start / Byte.SIZE, Math.ceilDiv(count, Byte.SIZE));
            long found = find(part, isSet, Math.max(0, from - start), count);
            if (found < count) {
                return start + found;
            }
        }
        return end;
    }

    private static long find(byte[] string, boolean isSet, long from, long end) {
        for (long at = from - from % Byte.SIZE;
                at < end;
                at = Byte.SIZE * nextToSearch(string, at / Byte.SIZE, at <= from)) {
            int wanted = (SubstringVerbs.byteAt(string, at) ^ (isSet ? 0 : 0xff)) & (0xff >>> Math.max(0, from - at));
            if (wanted != 0) {
                return Math.min(end, at + Integer.numberOfLeadingZeros(wanted) - (Integer.SIZE - Byte.SIZE));
            }
        }
        return end;
    }

    /**
     * The next byte that can have the wanted bit, after one that lacks it. Equal bytes lack it too, and a comparison of
     * arrays skips them far faster than a loop.
     *
     * @param isFirst whether the byte is the first of the range, which may have been searched only in part
     */
    private static long nextToSearch(byte[] string, long searched, boolean isFirst) {
        int next = (int) searched + 1;
        int equal = isFirst ? 0 : Arrays.mismatch(string, next - 1, string.length - 1, string, next, string.length);
        return equal < 0 ? string.length : (long) next + equal;
    }
}
