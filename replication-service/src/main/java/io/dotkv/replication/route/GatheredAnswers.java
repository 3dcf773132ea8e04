package io.dotkv.replication.route;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.StorageCall;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The answers of several replicas to the same question, in the order of the replicas. */
public final class GatheredAnswers<T> {
    private final Map<ReplicaClient, Outcome<T>> answers = new LinkedHashMap<>();
    private final Consumer<Map<ReplicaClient, Outcome<T>>> onEnd;
    private Scheduler.Cancellable alarm = () -> {};
    private int missing;

    private GatheredAnswers(List<ReplicaClient> replicas, Consumer<Map<ReplicaClient, Outcome<T>>> onEnd) {
        this.onEnd = onEnd;
        this.missing = replicas.size();
        replicas.forEach(replica -> answers.put(replica, Outcome.unknown("it did not answer in time")));
    }

    /** Asks one replica; the answer may come on any thread. */
    public interface Question<T> {
        void ask(ReplicaClient replica, Consumer<Outcome<T>> taker);
    }

    /** The question that is one call of the storage, and is not counted among the calls of requests. */
    public static <T> Question<T> calling(StorageCall<T> call) {
        return (replica, taker) -> ReplicaClient.onEnd(replica.storage().call(call), taker);
    }

    /** Asks replicas, and hands all answers over on a scheduler; at once when there is no replica. */
    public static <T> void ask(
            List<ReplicaClient> replicas,
            Scheduler scheduler,
            Question<T> question,
            Consumer<Map<ReplicaClient, Outcome<T>>> onEnd) {
        new GatheredAnswers<>(replicas, onEnd).ask(scheduler::execute, question);
    }

    /** The same, but on the thread of the last answer, or with what there is after a time on the scheduler. */
    public static <T> void askWithin(
            long patienceNanos,
            List<ReplicaClient> replicas,
            Scheduler scheduler,
            Question<T> question,
            Consumer<Map<ReplicaClient, Outcome<T>>> onEnd) {
        GatheredAnswers<T> gathered = new GatheredAnswers<>(replicas, onEnd);
        gathered.alarm = scheduler.schedule(gathered::end, patienceNanos);
        gathered.ask(Runnable::run, question);
    }

    /** What those have answered that did what they were asked. */
    public static <T> SortedMap<NodeId, T> done(Map<ReplicaClient, Outcome<T>> answers) {
        SortedMap<NodeId, T> done = new TreeMap<>();
        answers.forEach((replica, outcome) -> {
            if (outcome instanceof Outcome.Done<T>(T value)) {
                done.put(replica.node(), value);
            }
        });
        return done;
    }

    private void ask(Consumer<Runnable> thread, Question<T> question) {
        if (answers.isEmpty()) {
            finish();
        }
        for (ReplicaClient replica : List.copyOf(answers.keySet())) {
            question.ask(replica, outcome -> thread.accept(() -> take(replica, outcome)));
        }
    }

    private void take(ReplicaClient replica, Outcome<T> outcome) {
        synchronized (this) {
            if (missing == 0) {
                return;
            }
            answers.put(replica, outcome);
            missing--;
            if (missing > 0) {
                return;
            }
        }
        finish();
    }

    private void end() {
        synchronized (this) {
            if (missing == 0) {
                return;
            }
            missing = 0;
        }
        finish();
    }

    private void finish() {
        alarm.cancel();
        onEnd.accept(answers);
    }
}
