package io.dotkv.simulation.invariant;

import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.history.AnsweredRequest;
import java.util.List;

/**
 * While nothing fails inside a region that has replicas, its local requests succeed, and faster than a round trip to
 * another region, whatever the links do. A read with a context may have to wait for a write of another region.
 *
 * @param regions those that have replicas
 * @param roundTripNanos on the shortest link
 */
public record LocalRequestsStayLocal(List<String> regions, long roundTripNanos) implements Invariant {
    @Override
    public String sentence() {
        return "Without faults inside a region, no local request fails or waits for another region.";
    }

    @Override
    public void answeredInCalm(AnsweredRequest request, Verdict verdict) {
        Consistency level = request.operation().level();
        boolean isLocal = level == Consistency.LOCAL_QUORUM || level == Consistency.DEFAULT || level == Consistency.ONE;
        boolean hasContext = request.operation() instanceof Operation.Read read
                && read.session().isPresent();
        if (!isLocal || hasContext || !regions.contains(request.region())) {
            return;
        }
        if (request.tookNanos() >= roundTripNanos) {
            verdict.violated(request.what() + " at " + level + " took " + request.tookNanos() / 1_000_000 + " ms");
        } else if (request.result() instanceof Result.Failed<?> failed
                && !isAboutTheKey(failed.failure().reason())) {
            verdict.violated(request.what() + " at " + level + " failed: "
                    + failed.failure().message());
        }
    }

    private static boolean isAboutTheKey(Failure.Reason reason) {
        return reason == Failure.Reason.TOO_MANY_SIBLINGS || reason == Failure.Reason.CHANGE_IMPOSSIBLE;
    }
}
