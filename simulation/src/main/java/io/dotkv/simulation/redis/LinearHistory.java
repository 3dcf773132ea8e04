package io.dotkv.simulation.redis;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.linearizability.Linearizability;
import io.dotkv.simulation.linearizability.LinearizabilityResult;
import io.dotkv.simulation.linearizability.ObservedOperation;
import io.dotkv.simulation.redis.SingleRedis.Action;
import io.dotkv.simulation.redis.SingleRedis.Call;
import io.dotkv.storage.api.EpochRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Commands that must behave as on {@linkplain SingleRedis one Redis}: no number twice, one winner of a lock, no element
 * popped twice, atomic transactions. Database 1 promises that always, and database 0 with one fault at a time.
 *
 * <p>The check takes exponential time in the number of writes that overlap, and one with an unknown outcome overlaps
 * all later ones. So the clients turn to new keys after some calls, and while too many writes of a key are open.
 */
public final class LinearHistory implements CommandHistory {

    private static final List<Action> ACTIONS = List.of(Action.values());
    private static final int CALLS_OF_TAG = 200;
    private static final int MOST_OPEN = 7;

    /** Two such pushes make a queue too large for the row of its key. */
    private static final int MANY = 50;

    private final int database;
    private final LongSupplier nowNanos;
    private final List<ObservedOperation<String, Call, List<String>>> operations = new ArrayList<>();
    private final Multiset<String> open = TreeMultiset.create();
    private List<Action> actions = ACTIONS;
    private @Nullable History faultyRun;

    /** The queues with a push or pop that has had no answer, or that its node may have repeated after a takeover. */
    private final Set<String> lateQueues = new TreeSet<>();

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
        history.actions = ACTIONS.stream()
                .filter(action -> withSeveralKeys || !action.hasSeveralKeys())
                .toList();
        history.faultyRun = run;
        history.callsOfTag = Integer.MAX_VALUE;
        return history;
    }

    public void turnToNewKeys() {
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
            case EXCHANGE, LOCK -> List.of(calls + "000");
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
                    READ_BOTH -> List.of();
        };
        return begin("t" + tag, new Call(action, arguments));
    }

    private Pipeline begin(String inTag, Call call) {
        String key = call.action().keyIn(inTag);
        int writes = call.action().reads() ? 0 : 1;
        long sinceNanos = nowNanos.getAsLong();
        open.add(key, writes);
        for (String suffix : List.of("", "1", "2")) {
            if (faultyRun != null) {
                faultyRun.commanded(Key.of(key + suffix));
            }
        }
        return new Pipeline(database, call.lines(inTag), answer -> {
            boolean isUnknown = answer.ending() == PipelineAnswer.Ending.UNKNOWN;
            if (call.action() == Action.PUSH
                    ? isUnknown || nowNanos.getAsLong() - sinceNanos > EpochRequest.LEASE_NANOS / 2
                    : isUnknown && call.action() == Action.POP) {
                lateQueues.add(key);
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
                .flatMap(each -> ACTIONS.stream()
                        .filter(Action::reads)
                        .map(read -> begin("t" + each, new Call(read, List.of()))))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        if (faultyRun == null) {
            return check(operations);
        }
        for (String key : lateQueues) {
            var ofQueue =
                    operations.stream().filter(each -> each.key().equals(key)).toList();
            List<String> popped = ofQueue.stream()
                    .filter(each -> each.input().action() == Action.POP)
                    .flatMap(each -> each.answer().orElse(List.of()).stream())
                    .filter(word -> !word.equals(PipelineAnswer.NIL))
                    .toList();
            if (new TreeSet<>(popped).size() < popped.size()) {
                return Optional.of("an element of " + key + " was popped twice");
            } else if (check(ofQueue).isPresent()) {
                faultyRun.excuses().use(Excuse.LATE_LIST_CHANGE, key);
            }
        }
        return check(operations.stream()
                .filter(each -> !lateQueues.contains(each.key()))
                .toList());
    }

    private static Optional<String> check(List<ObservedOperation<String, Call, List<String>>> some) {
        return Linearizability.check(new SingleRedis(), some) instanceof LinearizabilityResult.Violation found
                ? Optional.of("there is no place for " + found.inTheWay() + " after "
                        + found.longest().reversed().stream().limit(3).toList())
                : Optional.empty();
    }
}
