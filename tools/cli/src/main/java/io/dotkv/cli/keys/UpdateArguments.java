package io.dotkv.cli.keys;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.types.Change;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** The change of a data type in the arguments of a command. */
public record UpdateArguments(Type type, Action action, List<String> values) {
    public enum Type {
        COUNTER("add and reset"),
        /** A set in which an addition wins. */
        SET("add, remove and clear"),
        /** A set in which a removal wins. */
        REMOVE_WINS_SET("add, remove and clear"),
        /** A flag that is off until enabled. */
        FLAG("enable, disable and reset"),
        /** A flag that is on until disabled. */
        DISABLE_WINS_FLAG("enable, disable and reset"),
        /** A register that keeps concurrent values. */
        REGISTER("put and clear"),
        /** A register that shows the last write. */
        LAST_WRITE("put and clear"),
        MAP("remove and clear");

        private final String actions;

        Type(String actions) {
            this.actions = actions;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public enum Action {
        ADD,
        REMOVE,
        PUT,
        ENABLE,
        DISABLE,
        RESET,
        CLEAR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws UsageException when the action does not fit the type, or the values do not fit the action */
    public Consumer<Change<Bytes>> change() {
        return switch (type) {
            case COUNTER -> of(Change::counter, counter());
            case SET -> of(Change::set, set());
            case REMOVE_WINS_SET -> of(Change::removeWinsSet, set());
            case FLAG -> of(Change::flag, flag());
            case DISABLE_WINS_FLAG -> of(Change::disableWinsFlag, flag());
            case REGISTER -> of(Change::register, register());
            case LAST_WRITE -> of(Change::lastWrite, register());
            case MAP -> of(Change::map, map());
        };
    }

    private static <T> Consumer<Change<Bytes>> of(Function<Change<Bytes>, T> type, Consumer<T> action) {
        return place -> action.accept(type.apply(place));
    }

    private Consumer<Change.OfCounter> counter() {
        if (action == Action.ADD) {
            long amount = amount();
            return counter -> counter.add(amount);
        }
        return bare(Map.of(Action.RESET, Change.OfCounter::reset));
    }

    private Consumer<Change.OfSet<Bytes>> set() {
        if (action == Action.ADD || action == Action.REMOVE) {
            List<Bytes> elements = some().stream().map(Bytes::of).toList();
            return set -> elements.forEach(action == Action.ADD ? set::add : set::remove);
        }
        return bare(Map.of(Action.CLEAR, Change.OfSet::clear));
    }

    private Consumer<Change.OfFlag> flag() {
        return bare(Map.of(
                Action.ENABLE,
                Change.OfFlag::enable,
                Action.DISABLE,
                Change.OfFlag::disable,
                Action.RESET,
                Change.OfFlag::reset));
    }

    private Consumer<Change.OfRegister<Bytes>> register() {
        if (action == Action.PUT) {
            expect(1, 1);
            return register -> register.put(Bytes.of(values.getFirst()));
        }
        return bare(Map.of(Action.CLEAR, Change.OfRegister::clear));
    }

    private Consumer<Change.OfMap> map() {
        if (action == Action.REMOVE) {
            List<String> fields = some();
            return map -> fields.forEach(map::remove);
        }
        return bare(Map.of(Action.CLEAR, Change.OfMap::clear));
    }

    /** The action among those of the type that take no value. */
    private <T> Consumer<T> bare(Map<Action, Consumer<T>> actions) {
        Consumer<T> chosen = actions.get(action);
        if (chosen == null) {
            throw new UsageException("a " + type + " takes " + type.actions + ", not " + action);
        }
        expect(0, 0);
        return chosen;
    }

    private long amount() {
        expect(0, 1);
        if (values.isEmpty()) {
            return 1;
        }
        try {
            return Long.parseLong(values.getFirst());
        } catch (NumberFormatException e) {
            throw new UsageException("\"" + values.getFirst() + "\" is not a 64-bit integer");
        }
    }

    private List<String> some() {
        expect(1, Integer.MAX_VALUE);
        if (values.contains("")) {
            throw new UsageException((type == Type.MAP ? "a field" : "an element") + " has 0 bytes; it has 1 to 4096");
        }
        return values;
    }

    private void expect(int least, int most) {
        if (values.size() < least || values.size() > most) {
            throw new UsageException(type + " " + action + " takes "
                    + (most == 0
                            ? "nothing"
                            : least == most ? "one value" : least == 0 ? "at most one value" : "values")
                    + ", not " + DisplayText.count(values.size(), "value", "values"));
        }
    }
}
