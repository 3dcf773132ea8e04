package io.dotkv.launcher.node;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.batch.BatchingApi;
import io.dotkv.security.NodeSecurity;
import io.dotkv.telemetry.metrics.OperationMetrics;
import io.dotkv.telemetry.trace.Diagnostics;
import java.util.List;
import java.util.function.UnaryOperator;

/** The wrappers of the client API. Every operation of every protocol passes them all, in the order given here.
 *
 * @param levels names the level that a request gets in this cluster
 */
public record ClientWrappers(
        Diagnostics diagnostics,
        NodeSecurity security,
        OperationMetrics metrics,
        ByteBudget room,
        UnaryOperator<Consistency> levels) {

    /** @param local admits and coordinates operations on single keys */
    public ClientApi around(ClientApi local) {
        List<UnaryOperator<ClientApi>> outermostFirst = List.of(
                next -> diagnostics.traced(next, levels),
                security::authorized,
                security::rateLimited,
                security::audited,
                metrics::counted,
                next -> new BatchingApi(next, room),
                diagnostics.requests()::counted,
                next -> metrics.timed(next, levels));
        ClientApi api = local;
        for (UnaryOperator<ClientApi> wrapper : outermostFirst.reversed()) {
            api = wrapper.apply(api);
        }
        return api;
    }
}
