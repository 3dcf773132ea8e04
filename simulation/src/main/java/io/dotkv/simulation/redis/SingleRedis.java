package io.dotkv.simulation.redis;

import io.dotkv.kernel.types.Step;
import io.dotkv.simulation.linearizability.SequentialModel;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The sequential specification of some objects on one Redis, such as a counter, a lock and a queue. It shares no code
 * with the database. A state is the value of the key or its elements, and is empty if the key is absent.
 */
final class SingleRedis implements SequentialModel<List<String>, SingleRedis.Call, List<String>> {

    private static final List<String> NOTHING = List.of(PipelineAnswer.NIL);
    private static final String NO_EXPIRY = "never";
    private static final String SOON = "soon";
    private static final String LATE = "late";

    /** The words of an entry of the stream: its id, its field and its value. */
    private static final int ENTRY = 3;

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
        READ_BOTH("pair", "MGET K2 K1"),
        /** The state of the hash is the values of its two fields. */
        INCREMENT_FIELD("hash", "HINCRBY K count 1"),
        CLAIM_FIELD("hash", "HSETNX K owner V"),
        DELETE_FIELD("hash", "HDEL K owner"),
        DELETE_HASH("hash", "DEL K"),
        READ_HASH("hash", "HMGET K count owner"),
        /** Each member is its own score. */
        RANK("ranking", "ZADD K NX V V"),
        POP_LOWEST("ranking", "ZPOPMIN K"),
        EXPIRE_RANKING("ranking", "PEXPIREAT K 1"),
        READ_RANKING("ranking", "ZRANGE K 0 -1"),
        APPEND("stream", "XADD K MAXLEN 3 1-* f V"),
        DELETE_STREAM("stream", "DEL K"),
        READ_STREAM("stream", "XRANGE K - +"),
        /** The state of the lease is its owner, and whether it expires during the run, after it, or never. */
        LEASE("lease", "SET K V NX PX 400"),
        PASS_ON("lease", "SET K V XX GET EX 9000000"),
        LIMIT("lease", "EXPIRE K 9000000 NX"),
        PERSIST("lease", "PERSIST K"),
        RELEASE("lease", "GETDEL K"),
        READ_LEASE("lease", "GET K"),
        /** No request: the time of a lease is over. Clocks differ, so that can happen at any time, but only once. */
        LAPSE("lease");

        private final String object;
        private final String requests;

        Action(String object, String... requests) {
            this.object = object;
            this.requests = String.join("\n", requests);
        }

        String object() {
            return object;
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
            case READ_QUEUE, READ_RANKING, READ_STREAM -> new Step<>(state, state);
            case INCREMENT_BOTH, INCREMENT_IN_STEPS ->
                new Step<>(plusOne(state), concat(plusOne(state), plusOne(state)));
            case READ_BOTH -> new Step<>(state, concat(value, value));
            case INCREMENT_FIELD -> {
                List<String> count = plusOne(field(state, 0).equals(NOTHING) ? initial() : state);
                yield new Step<>(concat(count, field(state, 1)), count);
            }
            case CLAIM_FIELD -> onlyIf(field(state, 1).equals(NOTHING), state, concat(field(state, 0), call.arguments));
            case DELETE_FIELD ->
                onlyIf(
                        !field(state, 1).equals(NOTHING),
                        state,
                        field(state, 0).equals(NOTHING) ? initial() : concat(field(state, 0), NOTHING));
            case READ_HASH -> new Step<>(state, concat(field(state, 0), field(state, 1)));
            case DELETE_HASH, EXPIRE_RANKING, DELETE_STREAM -> onlyIf(!state.isEmpty(), state, initial());
            case RANK ->
                new Step<>(
                        concat(state, call.arguments).stream()
                                .sorted(Comparator.comparingLong(Long::parseLong))
                                .toList(),
                        List.of("1"));
            case POP_LOWEST ->
                state.isEmpty()
                        ? new Step<>(state, state)
                        : new Step<>(state.subList(1, state.size()), concat(field(state, 0), field(state, 0)));
            case APPEND -> append(state, call.arguments.getFirst());
            case LEASE ->
                state.isEmpty() ? new Step<>(lease(call.arguments, SOON), List.of()) : new Step<>(state, NOTHING);
            case PASS_ON -> new Step<>(state.isEmpty() ? state : lease(call.arguments, LATE), field(state, 0));
            case LIMIT -> onlyIf(state.contains(NO_EXPIRY), state, lease(value, LATE));
            case PERSIST -> onlyIf(state.contains(SOON) || state.contains(LATE), state, lease(value, NO_EXPIRY));
            case RELEASE -> new Step<>(initial(), field(state, 0));
            case READ_LEASE -> new Step<>(state, field(state, 0));
            case LAPSE -> onlyIf(state.equals(lease(call.arguments, SOON)), state, initial());
        };
    }

    private static Step<List<String>, List<String>> onlyIf(boolean holds, List<String> state, List<String> changed) {
        return holds ? new Step<>(changed, List.of("1")) : new Step<>(state, List.of("0"));
    }

    private static Step<List<String>, List<String>> append(List<String> stream, String value) {
        long last = stream.isEmpty()
                ? -1
                : Long.parseLong(stream.get(stream.size() - ENTRY).substring("1-".length()));
        String id = "1-" + (last + 1);
        List<String> kept = stream.subList(Math.max(0, stream.size() - 2 * ENTRY), stream.size());
        return new Step<>(concat(kept, List.of(id, "f", value)), List.of(id));
    }

    private static List<String> lease(List<String> owner, String expiry) {
        return List.of(owner.getFirst(), expiry);
    }

    private static List<String> field(List<String> state, int at) {
        return state.isEmpty() ? NOTHING : List.of(state.get(at));
    }

    private static List<String> plusOne(List<String> number) {
        return List.of(Long.toString(number.isEmpty() ? 1 : Long.parseLong(number.getFirst()) + 1));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
