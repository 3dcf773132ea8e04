package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Leaf;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import java.util.Optional;

/**
 * With R + W &gt; N, a read returns every write that was acknowledged before it began, or something that replaced it,
 * and nothing that it replaced. So does a local read for the local writes of its region, and for those that have waited
 * for each region.
 */
public record QuorumReadsSeeAcknowledgedWrites(History history, int replicas) implements Invariant {

    @Override
    public String sentence() {
        return "With R + W > N a read sees every write that was acknowledged before it began.";
    }

    @Override
    public void read(ClientRead read, Verdict verdict) {
        for (ClientWrite write : history.promised(read.key())) {
            // A sloppy write can lose its only replica. It then waits at a fallback, which reads do not ask.
            boolean overlaps = write.required() > history.losses()
                    && write.required() + read.required() > replicas
                    && !mayAwaitHandoff(write);
            boolean isInRegion = read.region().filter(write.regions()::contains).isPresent();
            if (write.endedNanos() <= read.beganNanos() && (overlaps || isInRegion)) {
                check(read, write, write.dot().orElseThrow(), verdict);
            }
        }
    }

    /** A new replica votes when it has the writes of every majority. Others can still be at a former replica only. */
    private boolean mayAwaitHandoff(ClientWrite write) {
        return 2 * write.required() <= replicas && history.hasMoved(write.key());
    }

    private void check(ClientRead read, ClientWrite write, Dot dot, Verdict verdict) {
        if (write.isPut()
                && !history.showsValueOf(read.key(), read.values(), dot)
                && !history.isReplaced(read.key(), dot)) {
            verdict.violated(subject(read, write, dot) + " and nothing has replaced it");
        }
        Optional<IssuedDot> issue = read.values().isEmpty() ? Optional.empty() : history.issue(read.key(), dot);
        for (Leaf leaf : read.values()) {
            if (issue.isPresent() && issue.get().covers(leaf.dot())) {
                verdict.violated(subject(read, write, dot) + ", which covers " + leaf.dot());
            }
        }
    }

    private static String subject(ClientRead read, ClientWrite write, Dot dot) {
        return "key " + TraceText.of(read.key()) + " shows " + TraceText.of(read.values()) + " to " + read.client()
                + ", although write " + write.requestId() + " was acknowledged before as " + dot;
    }
}
