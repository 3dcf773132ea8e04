package io.dotkv.simulation.redis;

import io.dotkv.kernel.types.Step;
import io.dotkv.simulation.linearizability.SequentialModel;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sequential specification of a counter, a lock, a queue and a pair of counters on one Redis. It shares no code
 * with the database. A state is the value of the key, or the elements of the queue.
 */
final class SingleRedis implements SequentialModel<List<String>, SingleRedis.Call, List<String>> {

    private static final List<String> NOTHING = List.of(PipelineAnswer.NIL);

    /** What a client can do. In the requests, {@code K} stands for the key and {@code V} for the arguments. */
    enum Action {
        INCREMENT("counter", "INCR K"),
        /** An exchange with optimistic locking. It is not applied if {@code EXEC} replies nil. */
        EXCHANGE("counter", "WATCH K", "GET K", "MULTI", "SET K V", "EXEC"),
        READ_COUNTER("counter", "GET K"),
        LOCK("lock", "SET K V NX"),
        UNLOCK("lock", "GETDEL K"),
        READ_LOCK("lock", "GET K"),
        PUSH("queue", "RPUSH K V"),
        POP("queue", "LPOP K V"),
        READ_QUEUE("queue", "LRANGE K 0 -1"),
        INCREMENT_BOTH("pair", "MULTI", "INCR K1", "INCR K2", "EXEC"),
        /** A transaction of several steps stages its changes, as a script does. */
        INCREMENT_IN_STEPS("pair", "MULTI", "INCR K2", "UNWATCH", "INCR K1", "EXEC"),
        READ_BOTH("pair", "MGET K2 K1");

        private final String object;
        private final String requests;

        Action(String object, String... requests) {
            this.object = object;
            this.requests = String.join("\n", requests);
        }

        String keyIn(String tag) {
            return "{" + tag + "}" + object;
        }

        boolean hasSeveralKeys() {
            return requests.contains("K2");
        }

        boolean reads() {
            return name().startsWith("READ");
        }
    }

    /** An operation. */
    record Call(Action action, List<String> arguments) {

        List<String> lines(String tag) {
            return action.requests
                    .replace(" K", " " + action.keyIn(tag))
                    .replace(" V", " " + String.join(" ", arguments))
                    .lines()
                    .toList();
        }
    }

    @Override
    public List<String> initial() {
        return List.of();
    }

    @Override
    public Step<List<String>, List<String>> apply(List<String> state, Call call) {
        List<String> value = state.isEmpty() ? NOTHING : state;
        return switch (call.action) {
            case INCREMENT -> new Step<>(plusOne(state), plusOne(state));
            case EXCHANGE -> new Step<>(call.arguments, value);
            case READ_COUNTER, READ_LOCK -> new Step<>(state, value);
            case LOCK -> state.isEmpty() ? new Step<>(call.arguments, List.of()) : new Step<>(state, NOTHING);
            case UNLOCK -> new Step<>(initial(), value);
            case PUSH ->
                new Step<>(
                        concat(state, call.arguments), List.of(Integer.toString(state.size() + call.arguments.size())));
            case POP -> {
                int count = Math.min(state.size(), Integer.parseInt(call.arguments.getFirst()));
                yield new Step<>(state.subList(count, state.size()), count == 0 ? NOTHING : state.subList(0, count));
            }
            case READ_QUEUE -> new Step<>(state, state);
            case INCREMENT_BOTH, INCREMENT_IN_STEPS ->
                new Step<>(plusOne(state), concat(plusOne(state), plusOne(state)));
            case READ_BOTH -> new Step<>(state, concat(value, value));
        };
    }

    private static List<String> plusOne(List<String> number) {
        return List.of(Long.toString(number.isEmpty() ? 1 : Long.parseLong(number.getFirst()) + 1));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
