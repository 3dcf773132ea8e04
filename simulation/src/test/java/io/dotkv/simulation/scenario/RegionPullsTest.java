package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.ForwardingStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.replica.ReplicaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What pulls carry between regions, and that they leave local work alone. */
@Tag("simulation")
class RegionPullsTest {
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 1024;
    private static final int DATA_BYTES = KEYS * VALUE_BYTES;
    private static final int LOGGED_EVENTS = 8;

    private final List<CompletableFuture<Outcome<Integer>>> hanging = new ArrayList<>();
    private String hangsAfar = "";
    private long farBytes;
    private int readsOfEu1;

    /** Counts, and lets the far pulls of one node hang. */
    private final class Watch implements FaultHooks {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            boolean isFar = !node.name().startsWith(caller.name().substring(0, 2));
            return new ForwardingStorage(storage) {
                @Override
                public <T> CompletionStage<Outcome<T>> call(StorageCall<T> call) {
                    readsOfEu1 +=
                            (call instanceof Requests.Read && caller.name().equals("eu1")) ? 1 : 0;
                    return real.call(call);
                }

                @Override
                public CompletionStage<Outcome<Integer>> pull(
                        Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                    if (isFar && caller.name().equals(hangsAfar)) {
                        hanging.add(new CompletableFuture<>());
                        return hanging.getLast();
                    }
                    return real.pull(request, message -> {
                        farBytes += isFar ? message.sizeBytes() : 0;
                        return taker.apply(message);
                    });
                }
            };
        }
    }

    private SimulatedCluster cluster(Setup setup) {
        ReplicaSettings shortLog =
                new ReplicaSettings(setup.storage().replicas().keyLimits(), LOGGED_EVENTS);
        return SimulatedCluster.of(setup.with(setup.storage().with(shortLog)).with(new Watch()));
    }

    private static void fill(SimulatedCluster c, String letter) {
        IntStream.range(0, KEYS).forEach(key -> c.node("eu1").locally().put("key" + key, letter.repeat(VALUE_BYTES)));
    }

    private static boolean hasAll(SimulatedCluster c, String node, String letter) {
        return IntStream.range(0, KEYS)
                .allMatch(key -> c.node(node).has("key" + key).equals(List.of(letter.repeat(VALUE_BYTES))));
    }

    private static void writeSteadily(SimulatedCluster c, int seconds) {
        for (int write = 0; write < 10 * seconds; write++) {
            c.node("eu2").locally().put("steady" + write % 7, "v" + write);
            c.pass(100 * MILLI);
        }
    }

    private void endHanging() {
        hangsAfar = "";
        hanging.forEach(pull -> pull.complete(Outcome.unknown("lost")));
    }

    /** Earlier writes arrive first. Afterwards all nodes have noticed the cut. */
    private static void cutOffUs(SimulatedCluster c) {
        c.pass(SECOND);
        c.region("us").cutOff();
        c.pass(15 * SECOND);
    }

    @Test
    void afterACutBeyondTheLogOnlyTheChangedValuesCrossTheLinkAndOnlyOnce() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3,us=3"))) {
            fill(c, "o");
            cutOffUs(c);
            for (int write = 0; write < 12 * LOGGED_EVENTS * SimulatedCluster.PARTITIONS; write++) {
                c.node("eu1").locally().put("churn" + write % 16, "v" + write);
            }
            c.node("eu1").locally().put("key0", "n".repeat(VALUE_BYTES));
            c.node("eu1").locally().delete("key1");
            c.pass(15 * SECOND);

            farBytes = 0;
            c.heal();
            writeSteadily(c, 15);

            c.assertEverywhere("key0", "n".repeat(VALUE_BYTES));
            c.assertEverywhere("key1");
            assertThat(farBytes).isBetween((long) VALUE_BYTES, 3L * VALUE_BYTES);
        }
    }

    @Test
    void aNewRegionIsFilledUnderSteadyWritesWithOneCopy() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3").withLateRegion("us", 3))) {
            fill(c, "o");
            c.region("us").start();
            c.setCounts("us=3");
            writeSteadily(c, 25);

            assertThat(List.of("us1", "us2", "us3")).allMatch(node -> hasAll(c, node, "o"));
            assertThat(c.layout().placementOf(c.partitionOf("key0")).isMoving()).isFalse();
            assertThat(farBytes).isBetween((long) DATA_BYTES, DATA_BYTES * 11L / 10);
        }
    }

    @Test
    void aNodeThatReturnsGetsItsDataFromItsOwnRegion() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3,us=3"))) {
            c.node("us1").kill();
            c.pass(10 * SECOND);
            fill(c, "o");
            c.pass(15 * SECOND);

            farBytes = 0;
            c.node("us1").start();
            c.pass(15 * SECOND);

            assertThat(hasAll(c, "us1", "o")).isTrue();
            assertThat(farBytes).isLessThan(VALUE_BYTES);
        }
    }

    @Test
    void theOthersTakeOverFromALeaderThatGetsNothingFromAfar() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3,us=3"))) {
            cutOffUs(c);
            fill(c, "o");
            c.pass(15 * SECOND);

            hangsAfar = "us1";
            c.heal();
            c.pass(40 * SECOND);
            assertThat(hasAll(c, "us2", "o")).isFalse();
            c.pass(70 * SECOND);

            assertThat(hasAll(c, "us1", "o")).isTrue();
            endHanging();
        }
    }

    @Test
    void aFarNodeThatIsLostOrBackCausesDoubtAtQuorumOnly() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3,us=3"))) {
            hangsAfar = "eu1";
            c.node("us3").kill();
            c.pass(10 * SECOND);
            c.node("us3").start();
            for (int write = 0; write < 50; write++) {
                c.node("eu1").locally().put("near", "v" + write);
                c.pass(100 * MILLI);
            }
            c.await(c.node("eu1").replication().admin().pullNow(true));
            c.pass(MILLI);
            c.node("eu1").locally().put("near", "prompted");
            assertThat(readsOfEu1).isZero();

            c.node("eu1").at(Consistency.QUORUM).put("far", "v");
            assertThat(readsOfEu1).isPositive();
            endHanging();
        }
    }

    @Test
    void farPullsThatHangDelayNoLocalPull() {
        try (SimulatedCluster c = cluster(Setup.ofRegions("eu=3,us=3,ap=2"))) {
            hangsAfar = "eu1";
            c.node("eu1").kill();
            c.pass(10 * SECOND);
            c.node("eu2").locally().put("k", "v");
            c.pass(SECOND);

            c.node("eu1").start();
            c.passUntil(() -> !hanging.isEmpty());
            c.pass(1_500 * MILLI);

            assertThat(c.node("eu1").has("k")).containsExactly("v");
            endHanging();
        }
    }
}
