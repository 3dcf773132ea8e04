package io.dotkv.simulation.invariant.data;

import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.ReceivedAttempt;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A marked retry gets no event of its own if it began after its quorum had confirmed the write. So each further event
 * of such a write needs another attempt that is still undecided.
 */
public final class ConfirmedWritesDoNotRunAgain implements Invariant {
    private final Map<String, Write> writes = new TreeMap<>();

    private static final class Write {
        final Set<String> confirmedBy = new TreeSet<>();
        final Set<Long> mayRun = new TreeSet<>();
        boolean hasLateRetry;
    }

    @Override
    public String sentence() {
        return "No marked retry runs after a quorum has confirmed its write.";
    }

    @Override
    public void received(ReceivedAttempt attempt) {
        Write write = writes.computeIfAbsent(attempt.requestId(), _ -> new Write());
        if (attempt.asks().filter(write.confirmedBy::contains).isPresent()) {
            write.hasLateRetry = true;
        } else {
            write.mayRun.add(attempt.number());
        }
    }

    @Override
    public void decided(ReceivedAttempt attempt, List<String> confirmedBy) {
        Write write = Objects.requireNonNull(writes.get(attempt.requestId()));
        write.mayRun.remove(attempt.number());
        write.confirmedBy.addAll(confirmedBy);
    }

    @Override
    public void issued(IssuedDot issue, Verdict verdict) {
        Write write = writes.get(issue.requestId());
        if (write != null && write.hasLateRetry && write.mayRun.isEmpty()) {
            verdict.violated("write " + issue.requestId() + " of key " + TraceText.of(issue.key())
                    + " has run again as " + issue.dot() + " at " + issue.node());
        }
    }
}
