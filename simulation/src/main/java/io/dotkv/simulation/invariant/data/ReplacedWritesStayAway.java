package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.Excuses;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * At the end, no attempt of a value or an element shows if another write has replaced or deleted another attempt of it.
 * The check judges by what each attempt had seen, and not by its rank.
 *
 * <p>Attempts with a context always go together. Any other attempt goes with a later retry that had asked a quorum,
 * unless the clocks have put it after that retry. An attempt that has not asked also goes with one that has replaced
 * all that it has replaced itself.
 */
public record ReplacedWritesStayAway(History history, Excuses excuses) implements Invariant {
    @Override
    public String sentence() {
        return "When one attempt of a write is replaced, the others go too.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        for (FinalState.ReplicaState replica : rest.replicas()) {
            for (Key key : history.keys()) {
                if (replica.partition().equals(history.partitionOf(key))) {
                    replica.row(key).leaves().stream()
                            .flatMap(leaf -> history.issue(key, leaf.dot()).stream())
                            .forEach(shown -> check(replica, shown, verdict));
                }
            }
        }
    }

    private void check(FinalState.ReplicaState replica, IssuedDot shown, Verdict verdict) {
        for (IssuedDot gone : history.attemptsOf(shown)) {
            if (!gone.equals(shown)
                    && history.isTaken(replica, gone.dot())
                    && isReplacedByAnother(replica, gone, shown)) {
                excuseOf(shown, gone)
                        .ifPresentOrElse(
                                excuse -> excuses.use(excuse, shown.requestId()),
                                () -> verdict.violated("key " + TraceText.of(shown.key()) + " shows " + shown.dot()
                                        + " at " + replica.node() + ", although " + gone.dot() + " of the same write "
                                        + shown.requestId() + " was replaced"));
            }
        }
    }

    /** If the shown attempt has replaced the other itself, a write that has seen both has replaced neither. */
    private boolean isReplacedByAnother(FinalState.ReplicaState replica, IssuedDot gone, IssuedDot shown) {
        return history.of(gone.key()).stream()
                .anyMatch(later -> !later.requestId().equals(gone.requestId())
                        && later.covers(gone.dot())
                        && !(shown.covers(gone.dot()) && later.delta().context().contains(shown.dot()))
                        && history.isTaken(replica, later.dot()));
    }

    private Optional<Excuse> excuseOf(IssuedDot shown, IssuedDot gone) {
        return byRules(shown, gone)
                .or(() -> Optional.of(Excuse.LOST_NAME)
                        .filter(_ -> Stream.of(shown, gone).anyMatch(history.attempts()::hasLostName)));
    }

    private Optional<Excuse> byRules(IssuedDot shown, IssuedDot gone) {
        if (shown.basis() == IssuedDot.Basis.CONTEXT
                || (shown.basis() == IssuedDot.Basis.BLIND && !mayHaveReplacedMore(shown, gone))) {
            return Optional.empty();
        }
        if (gone.basis() == IssuedDot.Basis.ASKED && shown.nanos() < gone.nanos()) {
            return Optional.of(Excuse.WRONG_CLOCK).filter(_ -> shown.isTakenForLaterThan(gone));
        }
        return Optional.of(shown.basis() == IssuedDot.Basis.ASKED ? Excuse.RETRY_RAN : Excuse.REPLACED_MORE);
    }

    private boolean mayHaveReplacedMore(IssuedDot shown, IssuedDot gone) {
        return history.of(shown.key()).stream()
                .filter(value -> value.isPut() && hasReplaced(shown, value, other -> !isDiscarded(other)))
                // The replica of the other attempt may have removed a retried value, or never have got a discarded one.
                .anyMatch(value -> history.attemptsOf(value).size() > 1
                        || isDiscarded(value)
                        || !hasReplaced(gone, value, _ -> true));
    }

    /** Whether an attempt covers a value that no other event which it had seen covers, of the events that count. */
    private boolean hasReplaced(IssuedDot attempt, IssuedDot value, Predicate<IssuedDot> counts) {
        return attempt.covers(value.dot())
                && history.of(value.key()).reversed().stream()
                        .noneMatch(other ->
                                attempt.covers(other.dot()) && other.covers(value.dot()) && counts.test(other));
    }

    private boolean isDiscarded(IssuedDot issue) {
        return history.discardedEvents().contains(issue.partition(), issue.dot());
    }
}
