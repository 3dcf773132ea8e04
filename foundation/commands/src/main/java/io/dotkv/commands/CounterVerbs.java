package io.dotkv.commands;

import static io.dotkv.commands.Verb.Effect.READ_WRITE;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.math.BigDecimal;
import java.util.List;

/** The verbs that add to the number in a string or in a field. Integers are increments, floats are plain writes. */
final class CounterVerbs {

    static final List<Verb> ALL = List.of(
            new Verb("incr", 2, READ_WRITE, (_, slot) -> add(slot, 1)),
            new Verb("decr", 2, READ_WRITE, (_, slot) -> add(slot, -1)),
            new Verb("incrby", 3, READ_WRITE, (words, slot) -> add(slot, Argument.integer(words.getFirst()))),
            new Verb("decrby", 3, READ_WRITE, CounterVerbs::subtract),
            new Verb("incrbyfloat", 3, READ_WRITE, CounterVerbs::addFloat),
            new Verb("hincrby", 4, READ_WRITE, CounterVerbs::addToField),
            new Verb("hincrbyfloat", 4, READ_WRITE, CounterVerbs::addFloatToField));

    private CounterVerbs() {}

    private static long sum(long number, long amount) {
        try {
            return Math.addExact(number, amount);
        } catch (ArithmeticException _) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
    }

    private static Reply add(Slot slot, long amount) {
        Bytes old = slot.string();
        long result = sum(old == null ? 0 : Argument.integer(old), amount);
        slot.edit().addToString(amount, result);
        return Reply.of(result);
    }

    private static Reply subtract(List<Bytes> words, Slot slot) {
        long amount = Argument.integer(words.getFirst());
        CommandException.unless(amount != Long.MIN_VALUE, "ERR decrement would overflow");
        return add(slot, -amount);
    }

    private static Reply addFloat(List<Bytes> words, Slot slot) {
        Bytes old = slot.string();
        LongDouble number = old == null ? LongDouble.ZERO : LongDouble.parse(old, Doubles.NOT_A_FLOAT);
        Bytes result = number.plus(LongDouble.parse(words.getFirst(), Doubles.NOT_A_FLOAT));
        slot.putString(result);
        return Reply.of(result);
    }

    private static Reply addToField(List<Bytes> words, Slot slot) {
        long amount = Argument.integer(words.get(1));
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        Element old = hash.get(words.getFirst());
        long number =
                old == null ? 0 : Argument.integer(old.value(), Long.MIN_VALUE, "ERR hash value is not an integer");
        long result = sum(number, amount);
        hash.add(Element.field(words.getFirst(), Argument.of(result)), BigDecimal.valueOf(amount));
        return Reply.of(result);
    }

    private static Reply addFloatToField(List<Bytes> words, Slot slot) {
        LongDouble amount = LongDouble.parse(words.get(1), Doubles.NOT_A_FLOAT);
        CommandException.unless(amount.exact() != null, "ERR value is NaN or Infinity");
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        Element old = hash.get(words.getFirst());
        LongDouble number =
                old == null ? LongDouble.ZERO : LongDouble.parse(old.value(), "ERR hash value is not a float");
        Bytes result = number.plus(amount);
        hash.put(Element.field(words.getFirst(), result));
        return Reply.of(result);
    }
}
