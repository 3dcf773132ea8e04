package io.dotkv.simulation.invariant.data;

import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.ClientWrite;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.Successors;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.simulation.invariant.Invariant;

/**
 * At the end, each acknowledged value is present at every replica, or its {@link Successors} explain why it is not. The
 * check knows nothing of how replicas settle retries.
 */
public record ValuesHaveSuccessors(History history) implements Invariant {
    @Override
    public String sentence() {
        return "From each acknowledged value, writes that have seen it lead to a present value, a delete or an expiry.";
    }

    @Override
    public void rested(FinalState rest, Verdict verdict) {
        for (FinalState.ReplicaState replica : rest.replicas()) {
            for (Key key : history.keys()) {
                if (replica.partition().equals(history.partitionOf(key))) {
                    check(replica, key, verdict);
                }
            }
        }
    }

    private void check(FinalState.ReplicaState replica, Key key, Verdict verdict) {
        for (ClientWrite write : history.promised(key)) {
            if (write.isPut() || write.isElement()) {
                new Successors(history)
                        .lossOf(key, write.dot().orElseThrow(), replica.row(key).leaves())
                        .ifPresent(how -> verdict.violated("write " + write.requestId() + " of key " + TraceText.of(key)
                                + " is gone at " + replica.node() + ", and " + how));
            }
        }
    }
}
