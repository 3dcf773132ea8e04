package io.dotkv.simulation.workload;

import io.dotkv.kernel.types.Step;
import io.dotkv.simulation.linearizability.SequentialModel;
import java.util.List;

/**
 * The sequential specification of a group of two strict keys that hold numbers. It shares no code with the database.
 * The state is a list of the two numbers, with 0 for no value.
 */
public final class StrictModel implements SequentialModel<List<Long>, StrictModel.Call, List<Long>> {
    /** What a client can do. */
    public enum Verb {
        /** Answers both numbers. */
        READ,
        /** Sets the first number. */
        PUT,
        /** Sets both numbers if the first is the expected one. Answers the value if it has, else nothing. */
        COMPARE_AND_SET,
        /** Adds the value to the first number, and answers the sum. */
        INCREMENT,
        /** Deletes both keys. */
        DELETE
    }

    /** All verbs, to draw from. */
    public static final List<Verb> VERBS = List.of(Verb.values());

    /** An operation. */
    public record Call(Verb verb, long expected, long value) {}

    @Override
    public List<Long> initial() {
        return List.of(0L, 0L);
    }

    @Override
    public Step<List<Long>, List<Long>> apply(List<Long> state, Call call) {
        long first = state.getFirst();
        return switch (call.verb) {
            case READ -> new Step<>(state, state);
            case PUT -> new Step<>(List.of(call.value, state.getLast()), List.of());
            case COMPARE_AND_SET ->
                first == call.expected
                        ? new Step<>(List.of(call.value, call.value), List.of(call.value))
                        : new Step<>(state, List.of());
            case INCREMENT -> new Step<>(List.of(first + call.value, state.getLast()), List.of(first + call.value));
            case DELETE -> new Step<>(initial(), List.of());
        };
    }
}
