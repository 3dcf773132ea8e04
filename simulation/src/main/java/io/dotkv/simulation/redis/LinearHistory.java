package io.dotkv.simulation.redis;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.linearizability.Linearizability;
import io.dotkv.simulation.linearizability.LinearizabilityResult;
import io.dotkv.simulation.linearizability.ObservedOperation;
import io.dotkv.simulation.redis.SingleRedis.Action;
import io.dotkv.simulation.redis.SingleRedis.Call;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that must behave as on {@linkplain SingleRedis one Redis}: no number twice, one winner of a lock, no element
 * popped twice, atomic transactions. Database 1 promises that always, and database 0 within a region.
 *
 * <p>The check takes exponential time in the number of writes that overlap, and one with an unknown outcome overlaps
 * all later ones. So the clients turn to new keys after some calls, and while too many writes of a key are open.
 */
public final class LinearHistory implements CommandHistory {

    private static final List<Action> BASIC = List.copyOf(EnumSet.range(Action.INCREMENT, Action.READ_BOTH));
    private static final int OBJECTS_OF_TURN = 3;
    private static final int CALLS_OF_TAG = 200;
    private static final int MOST_OPEN = 7;

    /** Two such pushes make a queue too large for the row of its key. */
    private static final int MANY = 50;

    private final int database;
    private final LongSupplier nowNanos;
    private final List<ObservedOperation<String, Call, List<String>>> operations = new ArrayList<>();
    private final Multiset<String> open = TreeMultiset.create();
    private final Set<String> usedKeys = new TreeSet<>();
    private List<Action> allowed = BASIC;
    private List<Action> actions = BASIC;
    private @Nullable History faultyRun;

    private int callsOfTag = CALLS_OF_TAG;
    private int tag;
    private int calls;

    public LinearHistory(int database, LongSupplier nowNanos) {
        this.database = database;
        this.nowNanos = nowNanos;
    }

    /** A history of database 0, whose clients keep their keys until {@link #turnToNewKeys}. */
    public static LinearHistory duringFaults(History run, boolean withSeveralKeys) {
        LinearHistory history = new LinearHistory(0, run::nowNanos);
        history.allowed = Stream.of(Action.values())
                .filter(action -> action != Action.LAPSE)
                .filter(action -> withSeveralKeys || !action.hasSeveralKeys())
                .toList();
        history.actions = history.allowed;
        history.faultyRun = run;
        history.callsOfTag = Integer.MAX_VALUE;
        return history;
    }

    /** The old keys rest until the last reads. The new ones are of a few objects, so that their commands conflict. */
    public void turnToNewKeys(RandomSource random) {
        List<String> objects = Stream.generate(
                        () -> allowed.get(random.nextInt(allowed.size())).object())
                .limit(OBJECTS_OF_TURN)
                .toList();
        actions = allowed.stream()
                .filter(action -> objects.contains(action.object()))
                .toList();
        tag++;
    }

    @Override
    public Pipeline next(RandomSource random) {
        Action action = actions.get(random.nextInt(actions.size()));
        if (++calls % callsOfTag == 0 || open.count(action.keyIn("t" + tag)) >= MOST_OPEN) {
            tag++;
        }
        int count = random.nextInt(3) == 0 ? 1 + random.nextInt(MANY) : 1;
        List<String> arguments = switch (action) {
            case EXCHANGE, LOCK, CLAIM_FIELD, RANK, APPEND, LEASE, PASS_ON, LAPSE -> List.of(calls + "000");
            case PUSH ->
                IntStream.range(0, count).mapToObj(at -> calls + "." + at).toList();
            case POP -> List.of(Integer.toString(count));
            case INCREMENT,
                    UNLOCK,
                    INCREMENT_BOTH,
                    INCREMENT_IN_STEPS,
                    READ_COUNTER,
                    READ_LOCK,
                    READ_QUEUE,
                    READ_BOTH,
                    INCREMENT_FIELD,
                    DELETE_FIELD,
                    DELETE_HASH,
                    READ_HASH,
                    POP_LOWEST,
                    EXPIRE_RANKING,
                    READ_RANKING,
                    DELETE_STREAM,
                    READ_STREAM,
                    LIMIT,
                    PERSIST,
                    RELEASE,
                    READ_LEASE -> List.of();
        };
        return begin("t" + tag, new Call(action, arguments));
    }

    private Pipeline begin(String inTag, Call call) {
        String key = call.action().keyIn(inTag);
        int writes = call.action().reads() ? 0 : 1;
        long sinceNanos = nowNanos.getAsLong();
        open.add(key, writes);
        usedKeys.add(key);
        for (String suffix : List.of("", "1", "2")) {
            if (faultyRun != null) {
                faultyRun.commanded(Key.of(key + suffix));
            }
        }
        return new Pipeline(database, call.lines(inTag), answer -> {
            boolean isUnknown = answer.ending() == PipelineAnswer.Ending.UNKNOWN;
            if (call.action() == Action.LEASE && (isUnknown || answer.words().isEmpty())) {
                operations.add(ObservedOperation.unknown(key, new Call(Action.LAPSE, call.arguments()), sinceNanos));
            }
            if (isUnknown && writes > 0) {
                operations.add(ObservedOperation.unknown(key, call, sinceNanos));
                return;
            }
            open.remove(key, writes);
            boolean isAborted =
                    call.action() == Action.EXCHANGE && answer.words().size() > 1;
            if (answer.isDone() && !isAborted) {
                operations.add(ObservedOperation.answered(key, call, answer.words(), sinceNanos, nowNanos.getAsLong()));
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        return IntStream.rangeClosed(0, tag)
                .boxed()
                .flatMap(each -> allowed.stream()
                        .filter(action -> action.reads() && usedKeys.contains(action.keyIn("t" + each)))
                        .map(read -> begin("t" + each, new Call(read, List.of()))))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        return Linearizability.check(new SingleRedis(), operations) instanceof LinearizabilityResult.Violation found
                ? Optional.of("there is no place for " + found.inTheWay() + " after "
                        + found.longest().reversed().stream().limit(3).toList())
                : Optional.empty();
    }
}
