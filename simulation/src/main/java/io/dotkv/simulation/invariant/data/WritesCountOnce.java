package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.Content;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.Excuses;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * At the end an addition counts once, regardless of its number of attempts and their nodes. A counter is the sum of the
 * additions that were acknowledged by more replicas than may lose them, or of which a replica has an event. Each of the
 * others counts once or not at all, unless it was not applied. An attempt whose name is lost may count too.
 */
public record WritesCountOnce(History history, Excuses excuses) implements Invariant {
    /** How often an addition may count. */
    private record Range(long least, long most) {
        Range plus(Range other) {
            return new Range(least + other.least, most + other.most);
        }

        Range times(long amount) {
            return new Range(least * amount, most * amount);
        }

        @Override
        public String toString() {
            return least == most ? String.valueOf(least) : least + " to " + most;
        }
    }

    @Override
    public String sentence() {
        return "In the end an addition counts once, however often it was tried.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        for (FinalState.ReplicaState replica : rest.replicas()) {
            history.additions().forEach((key, writes) -> {
                if (replica.partition().equals(history.partitionOf(key))) {
                    checkCounters(replica, key, writes, verdict);
                }
            });
        }
    }

    private void checkCounters(FinalState.ReplicaState replica, Key key, List<ClientWrite> writes, Verdict verdict) {
        Map<Bytes, Range> expected = new TreeMap<>();
        Map<Bytes, Long> excused = new TreeMap<>();
        for (ClientWrite write : writes) {
            long surplus = history.attempts().surplusOf(key, write.requestId()).size();
            for (Addition addition : write.additions()) {
                expected.merge(addition.path(), counts(replica, write, addition).times(addition.amount()), Range::plus);
                excused.merge(addition.path(), surplus * addition.amount(), Long::sum);
            }
        }
        expected.forEach((path, range) -> {
            long shown = counter(replica.row(key), path);
            if (shown < range.least || shown > range.most + excused.getOrDefault(path, 0L)) {
                verdict.violated("counter " + path + " of key " + TraceText.of(key) + " is " + shown + " at "
                        + replica.node() + ", the additions come to " + range + ", and attempts with lost names to "
                        + excused.get(path) + "; of several tries: " + severalTries(key));
            } else if (shown > range.most) {
                excuses.use(Excuse.LOST_NAME, key + " " + path);
            }
        });
    }

    private String severalTries(Key key) {
        return history.of(key).stream()
                .map(IssuedDot::requestId)
                .distinct()
                .filter(id -> history.of(id).size() > 1)
                .map(id ->
                        id + " " + history.of(id).stream().map(IssuedDot::dot).toList())
                .collect(Collectors.joining(", "));
    }

    private Range counts(FinalState.ReplicaState replica, ClientWrite write, Addition addition) {
        if (history.isPromised(write)
                || history.of(write.requestId()).stream().anyMatch(issue -> isCounted(replica, issue, addition))) {
            return new Range(1, 1);
        }
        // A process that ended with its last batch may have made an event that nobody was told of.
        return new Range(0, write.ending() == ClientWrite.Ending.NOT_APPLIED ? 0 : 1);
    }

    /** Whether the replica has the event of an addition, or a later one of its actor, whose share has it. */
    private boolean isCounted(FinalState.ReplicaState replica, IssuedDot issue, Addition addition) {
        Dot dot = issue.delta().events().get(addition.step());
        return history.isTaken(replica, dot)
                || history.of(issue.key()).stream()
                        .flatMap(other -> other.written().stream())
                        .anyMatch(leaf -> leaf.path().equals(addition.path())
                                && leaf.dot().actor().equals(dot.actor())
                                && leaf.dot().counter() > dot.counter()
                                && history.isTaken(replica, leaf.dot()));
    }

    private static long counter(Row row, Bytes path) {
        try {
            Content content = Content.of(row.leaves().stream()
                    .filter(leaf -> leaf.path().equals(path))
                    .toList());
            while (!content.fields().isEmpty()) {
                content = content.fields().firstEntry().getValue();
            }
            return content.counter().orElse(0);
        } catch (MalformedException e) {
            throw new IllegalStateException(e);
        }
    }
}
