package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.HomeChange;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators are told about the homes. With three nodes, the first home is n1. */
@Tag("simulation")
class HomeReportsTest {
    private static final HomeCensus VACANT = new HomeCensus(ImmutableSortedMap.of(), SimulatedCluster.PARTITIONS, 0);

    private long runs;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup) {
        c = SimulatedCluster.of(setup);
        c.commanded("k");
        c.pass(5 * SECOND);
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @Test
    void askingChoosesNoHomeAndAnIdleNodeKnowsTheOneThatACommandHasChosen() {
        start(SimulatedCluster.Setup.of(3));
        assertThat(census("n3")).isEqualTo(VACANT);
        c.pass(2 * SECOND);
        assertThat(census("n3")).isEqualTo(VACANT);
        increment("n2");
        c.pass(10 * SECOND);
        assertThat(homes("n3")).hasSize(SimulatedCluster.PARTITIONS).containsOnly("n1");
        assertThat(changes("n2")).isEmpty();
    }

    @Test
    void theHomeInForceIsNamedWhileTheLayoutPrefersAnother() {
        start(SimulatedCluster.Setup.of(3));
        increment("n1");
        c.cut("n1", "n2", "n3");
        c.pass(3 * SECOND);
        assertThat(census("n3")).isEqualTo(VACANT);
        assertThat(census("n1").unknown()).isEqualTo(SimulatedCluster.PARTITIONS);
        increment("n3");
        c.heal();
        c.pass(20 * SECOND);
        assertThat(homes("n1")).containsOnly("n2");

        increment("n3");
        assertThat(homes("n1")).containsOnly("n1");
        assertThat(changes("n3"))
                .map(change -> change.from() + " " + change.to() + " " + change.isHandover())
                .containsExactly("n2 n1 true", "n1 n2 false");
    }

    @Test
    void withFiveNodesATakeoverNamesItsPartitionsAndItsWait() {
        start(SimulatedCluster.Setup.of(5));
        increment("n1");
        HomeCensus before = census("n1");
        assertThat(before.vacant())
                .isPositive()
                .isEqualTo(SimulatedCluster.PARTITIONS - before.homes().size());
        String home = homes("n1").getFirst();
        String other = home.equals("n1") ? "n2" : "n1";
        c.node(home).pause(4 * SECOND);
        increment(other);
        assertThat(changes(other)).singleElement().satisfies(change -> {
            assertThat(change.from().name()).isEqualTo(home);
            assertThat(homes(other)).containsOnly(change.to().name());
            assertThat(change.partitions()).isEqualTo(before.homes().keySet());
            assertThat(change.waitedMillis()).isBetween(500L, 2_500L);
        });
    }

    @Test
    void theWaitIncludesTheTimeThatACommandSpentAtAHomeThatHangs() {
        start(SimulatedCluster.Setup.of(3));
        increment("n3");
        draw("n3");
        c.pass(50 * MILLI);
        c.node("n1").pause(4 * SECOND);
        long beganNanos = c.nowNanos();
        draw("n3");
        assertThat(changes("n3").getFirst().waitedMillis())
                .isGreaterThan(1_000)
                .isCloseTo((c.nowNanos() - beganNanos) / MILLI, within(250L));
    }

    @Test
    void eachRegionHasItsOwnHomesAndASingleReplicaNeedsNoCommand() {
        start(SimulatedCluster.Setup.ofRegions("eu=3,us=1"));
        increment("eu2");
        assertThat(homes("eu3")).containsOnly("eu1");
        assertThat(homes("us1")).containsOnly("us1");
    }

    private HomeCensus census(String node) {
        return c.await(c.node(node).replication().home().census());
    }

    private List<String> homes(String node) {
        return census(node).homes().values().stream().map(NodeId::name).toList();
    }

    private List<HomeChange> changes(String node) {
        return c.node(node).replication().home().history().changes();
    }

    private void increment(String node) {
        draw(node);
        c.pass(SECOND);
    }

    private void draw(String node) {
        RunCommands run = new RunCommands(
                List.of(Command.of(Verbs.named("incr"), Key.of("k"))),
                Consistency.DEFAULT,
                new CommandId(++runs, 0),
                0,
                0,
                null,
                false,
                false,
                c.node(node).deadlineNanos(),
                null,
                true);
        assertThat(c.await(c.node(node).replication().run(run)).flatMap(List::getFirst))
                .isInstanceOf(Result.Done.class);
    }
}
