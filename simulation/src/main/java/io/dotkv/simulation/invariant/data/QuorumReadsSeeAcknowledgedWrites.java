package io.dotkv.simulation.invariant.data;

import io.dotkv.cluster.api.ClusterView;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.history.ClientRead;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.IssuedDot;
import io.dotkv.simulation.history.Successors;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;
import io.dotkv.simulation.machine.SimulatedNode;
import java.util.Optional;

/**
 * With R + W &gt; N, a read returns every write that was acknowledged before it began, or one of its
 * {@link Successors}, and nothing that it replaced. So does a local read for the local writes of its region, and for
 * those that have waited for each region.
 */
public final class QuorumReadsSeeAcknowledgedWrites implements Invariant {
    private final History history;
    private final int replicas;
    private final Handovers handovers;

    public QuorumReadsSeeAcknowledgedWrites(History history, int replicas) {
        this.history = history;
        this.replicas = replicas;
        this.handovers = new Handovers(history);
    }

    @Override
    public String sentence() {
        return "With R + W > N a read sees every write that was acknowledged before it began.";
    }

    @Override
    public void viewed(SimulatedNode node, ClusterView view, Verdict verdict) {
        view.agreement().ifPresent(agreement -> handovers.viewed(node, agreement));
    }

    @Override
    public void mayVote(PartitionId partition, Verdict verdict) {
        handovers.look(partition);
    }

    @Override
    public void wrote(ClientWrite write, Verdict verdict) {
        if (history.isPromised(write)
                && 2 * write.required() <= replicas
                && write.regions().isEmpty()) {
            handovers.add(write);
        }
    }

    @Override
    public void read(ClientRead read, Verdict verdict) {
        for (ClientWrite write : history.promised(read.key())) {
            // A sloppy write can lose its only replica. It then waits at a fallback, which reads do not ask.
            boolean overlaps = write.required() > history.losses() && write.required() + read.required() > replicas;
            boolean isInRegion = read.region().filter(write.regions()::contains).isPresent();
            if (write.endedNanos() <= read.beganNanos() && (overlaps || isInRegion)) {
                missOf(read, write, write.dot().orElseThrow()).ifPresent(how -> missed(read, write, how, verdict));
            }
        }
    }

    private Optional<String> missOf(ClientRead read, ClientWrite write, Dot dot) {
        Optional<IssuedDot> issue = read.values().isEmpty() ? Optional.empty() : history.issue(read.key(), dot);
        for (Leaf leaf : read.values()) {
            if (issue.isPresent() && issue.get().covers(leaf.dot())) {
                return Optional.of("it covers " + leaf.dot());
            }
        }
        return write.isPut() ? new Successors(history).lossOf(read.key(), dot, read.values()) : Optional.empty();
    }

    private void missed(ClientRead read, ClientWrite write, String how, Verdict verdict) {
        if (handovers.isAwaited(write, read.beganNanos())) {
            history.excuses().use(Excuse.AWAITS_HANDOVER, write.requestId());
        } else if (read.isAtRemovedNode()
                && 2 * read.required() <= replicas
                && read.region().isEmpty()) {
            history.excuses().use(Excuse.REMOVED_REPLICA, write.requestId());
        } else {
            verdict.violated("key " + TraceText.of(read.key()) + " shows " + TraceText.of(read.values()) + " to "
                    + read.client() + ", although write " + write.requestId() + " was acknowledged before as "
                    + write.dot().orElseThrow() + ", and " + how);
        }
    }
}
