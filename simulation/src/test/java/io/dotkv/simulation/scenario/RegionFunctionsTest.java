package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.strict.Group;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a region reads the libraries of functions. */
@Tag("simulation")
class RegionFunctionsTest {

    private static final RequestContext CLIENT =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE);

    private static <R> R run(SimulatedCluster c, ScriptedNode node, StrictOperation<R> operation) {
        return c.done(new LocalClientApi(node.replication(), node.machine().clock()).execute(CLIENT, operation));
    }

    private static Optional<Group.Entry> readLocally(SimulatedCluster c, ScriptedNode node) {
        return run(c, node, new StrictOperation.ReadFunctions(Access.Role.READ, true, node.deadlineNanos()))
                .value();
    }

    private static Bytes store(SimulatedCluster c, String library, long version) {
        ScriptedNode node = c.node("eu1");
        FunctionCatalog catalog =
                new FunctionCatalog(List.of(new FunctionCatalog.Library(library, Bytes.EMPTY, List.of())));
        assertThat(run(c, node, new StrictOperation.WriteFunctions(catalog, version, node.deadlineNanos())))
                .isTrue();
        c.pass(250 * MILLI);
        return catalog.encode();
    }

    @Test
    void aRegionReadsThemByItselfAlsoAfterARestartInACut() {
        try (SimulatedCluster c = SimulatedCluster.ofRegions("eu=3,us=3")) {
            ScriptedNode reader = c.node("us1");
            assertThat(readLocally(c, reader)).isEmpty();
            store(c, "old", 0);
            Bytes newest = store(c, "new", readLocally(c, reader).orElseThrow().version());
            long beganNanos = c.nowNanos();
            assertThat(readLocally(c, reader).map(Group.Entry::value)).contains(newest);
            assertThat(c.nowNanos() - beganNanos).isLessThan(40 * MILLI);

            c.pass(5 * SECOND);
            c.region("us").cutOff();
            List<ScriptedNode> us = List.of(reader, c.node("us2"), c.node("us3"));
            us.forEach(ScriptedNode::kill);
            us.forEach(ScriptedNode::start);
            c.pass(10 * SECOND);
            assertThat(readLocally(c, reader).map(Group.Entry::value)).contains(newest);
            assertThat(reader.replication().status().ready()).isTrue();
        }
    }
}
