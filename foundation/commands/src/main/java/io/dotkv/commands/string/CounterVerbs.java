package io.dotkv.commands.string;

import static io.dotkv.commands.Behavior.ADDS_DECIMAL;
import static io.dotkv.commands.Behavior.INCREMENTS;
import static io.dotkv.commands.EventClass.HASH;
import static io.dotkv.commands.EventClass.STRING;
import static io.dotkv.commands.Verb.writer;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Doubles;
import io.dotkv.commands.LongDouble;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.SlotElements;
import io.dotkv.commands.Verb;
import io.dotkv.commands.hash.FieldExpiryVerbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.Decimals;
import java.math.BigDecimal;
import java.util.List;

/** The verbs that add to the number in a string or in a field. Concurrent increments add up. */
public final class CounterVerbs {

    public static final List<Verb> ALL = List.of(
            writer("incr", 2, INCREMENTS, STRING.event("incrby"), (_, slot) -> add(slot, 1)),
            writer("decr", 2, INCREMENTS, STRING.event("incrby"), (_, slot) -> add(slot, -1)),
            writer(
                    "incrby",
                    3,
                    INCREMENTS,
                    STRING.event("incrby"),
                    (words, slot) -> add(slot, Argument.integer(words.getFirst()))),
            writer("decrby", 3, INCREMENTS, STRING.event("incrby"), CounterVerbs::subtract),
            writer("incrbyfloat", 3, ADDS_DECIMAL, STRING.event("incrbyfloat"), CounterVerbs::addFloat),
            writer("hincrby", 4, INCREMENTS, HASH.event("hincrby"), CounterVerbs::addToField),
            writer("hincrbyfloat", 4, ADDS_DECIMAL, HASH.event("hincrbyfloat"), CounterVerbs::addFloatToField));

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
        BigDecimal added = Decimals.difference(old, result);
        slot.checkLength(result.length());
        if (added == null) {
            slot.putString(result);
        } else {
            slot.edit().addDecimalToString(added, result);
        }
        return Reply.of(result);
    }

    private static Reply addToField(List<Bytes> words, Slot slot) {
        long amount = Argument.integer(words.get(1));
        SlotElements hash = new SlotElements(slot, Kind.HASH);
        Element old = hash.get(words.getFirst());
        long number =
                old == null ? 0 : Argument.integer(old.value(), Long.MIN_VALUE, "ERR hash value is not an integer");
        long result = sum(number, amount);
        hash.add(
                Element.field(words.getFirst(), Argument.of(result)).expiring(FieldExpiryVerbs.expiryOf(old)),
                BigDecimal.valueOf(amount));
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
        Element field = Element.field(words.getFirst(), result).expiring(FieldExpiryVerbs.expiryOf(old));
        BigDecimal added = Decimals.difference(old == null ? null : old.value(), result);
        if (added == null) {
            hash.put(field);
        } else {
            hash.addDecimal(field, added);
        }
        return Reply.of(result);
    }
}
