package io.dotkv.simulation;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.testkit.PlantedSeeds;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each script holds with the rules for regions as they are, and fails once a rule is broken on purpose. */
@Tag("simulation")
class PlantedRegionFaultsTest {
    /** Storages are told something else about the other replicas of their partitions. */
    private static FaultHooks told(BiFunction<HeldPartition, HeldPartition.Regional, HeldPartition> change) {
        return StorageFaults.everywhere(storage -> new TamperedStorage(storage).on(Requests.Assume.class, request -> {
            Assignment real = request.assignment();
            return storage.call(new Requests.Assume(new Assignment(
                    real.clusterId(),
                    real.node(),
                    real.nodeNumber(),
                    real.boot(),
                    real.formerLife(),
                    real.placement(),
                    real.partitions(),
                    real.held().stream()
                            .map(held -> change.apply(held, held.regional().orElseThrow()))
                            .toList(),
                    real.handedOver(),
                    real.retirements(),
                    real.format(),
                    real.isRecorded(),
                    real.rules())));
        }));
    }

    private static HeldPartition with(
            HeldPartition held, HeldPartition.Donors donors, HeldPartition.Regional regional) {
        return new HeldPartition(
                held.partition(), held.placement(), held.joining(), held.peers(), donors, Optional.of(regional));
    }

    private static void assertFound(Consumer<FaultHooks> script, FaultHooks planted, String... words) {
        script.accept(FaultHooks.NONE);
        assertThatThrownBy(() -> script.accept(planted)).hasMessageContainingAll(words);
    }

    /** A write at QUORUM is in us and at eu3, which loses it. The others are a majority, and cannot reach us. */
    private static void loseTheCopyOutsideOfUs(FaultHooks hooks) {
        try (SimulatedCluster c = SimulatedCluster.of(
                Setup.ofRegions("eu=3,us=3,ap=1").withDataLoss().with(hooks))) {
            List<ScriptedNode> behind = List.of(c.node("eu1"), c.node("eu2"), c.node("ap1"));
            ScriptedNode eu3 = c.node("eu3");
            SimulatedDisk.Copy old = eu3.machine().disk().copy();
            behind.forEach(ScriptedNode::kill);
            c.pass(SECOND);
            c.node("us1").put("k", "v");
            c.region("us").cutOff();
            eu3.kill();
            eu3.machine().disk().putBack(old);
            behind.forEach(ScriptedNode::start);
            eu3.start();
            c.pass(20 * SECOND);
            assertThat(eu3.machine().clockOf(c.partitionOf("k")).orElseThrow().votesLocally())
                    .isTrue();
        }
    }

    @Test
    void aFullVoteAfterTheDonorsOfOneRegionIsFound() {
        assertFound(
                PlantedRegionFaultsTest::loseTheCopyOutsideOfUs,
                told((held, regional) -> with(held, regional.donors(), regional)),
                "QuorumsIntersect",
                "would miss the acknowledged");
    }

    /** A local write is at eu2 and at eu3, which loses it. Nobody can reach eu2. */
    private static void loseALocalCopy(FaultHooks hooks) {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=3,us=3").withDataLoss().with(hooks))) {
            ScriptedNode eu3 = c.node("eu3");
            SimulatedDisk.Copy old = eu3.machine().disk().copy();
            c.node("eu1").kill();
            c.region("eu").cutOff();
            c.node("eu2").locally().put("k", "v");
            c.cut("eu2", "eu1", "eu3", "us1", "us2", "us3");
            eu3.kill();
            eu3.machine().disk().putBack(old);
            c.pass(SECOND);
            c.region("eu").healTo("us");
            c.node("eu1").start();
            eu3.start();
            c.pass(20 * SECOND);
        }
    }

    @Test
    void aLocalVoteAfterFarDonorsIsFound() {
        FaultHooks planted = told((held, regional) -> with(
                held,
                held.donors(),
                new HeldPartition.Regional(
                        new HeldPartition.Donors(regional.far().getFirst(), 2), regional.near(), regional.far())));
        assertFound(
                PlantedRegionFaultsTest::loseALocalCopy,
                planted,
                "QuorumsIntersect",
                "in eu",
                "would miss the acknowledged");
    }

    /** The value expires for eu while us, which is cut off, has renewed it. */
    private static void renewInACut(FaultHooks hooks) {
        try (SimulatedCluster c =
                SimulatedCluster.of(Setup.ofRegions("eu=2,us=2").with(hooks))) {
            ScriptedNode us1 = c.node("us1");
            long nowMillis = us1.machine().clock().wallMillis();
            ScriptedClient everywhere = us1.at(Consistency.EACH_QUORUM);
            everywhere.applied(everywhere.write(
                    "k",
                    new Mutation.Replace<>(
                            Optional.of(Bytes.utf8("v")),
                            Optional.empty(),
                            nowMillis + 5_000,
                            Mutation.Expected.ANYTHING)));
            c.region("us").cutOff();
            assertThat(c.await(us1.replication()
                            .write(new Operation.Write(
                                    Key.of("k"),
                                    new Mutation.Typed<>(Update.renewal(nowMillis + 3_600_000)),
                                    Consistency.LOCAL_QUORUM,
                                    "renewal",
                                    us1.deadlineNanos()))))
                    .isInstanceOf(Result.Done.class);
            c.pass(50 * SECOND);
            c.heal();
            c.settle();
            assertThat(us1.has("k")).as("the renewed value").containsExactly("v");
            // The invariants take a stored value for altered if its expiry is not the first.
            us1.delete("k");
        }
    }

    @Test
    void freeingValuesByTheTimeOfOneRegionIsFound() {
        FaultHooks planted = told((held, regional) ->
                with(held, held.donors(), new HeldPartition.Regional(regional.donors(), regional.near(), List.of())));
        assertFound(PlantedRegionFaultsTest::renewInACut, planted, "the renewed value");
    }

    @Test
    void aLagThatIsTooLowIsFound() {
        FaultHooks planted = new FaultHooks() {
            @Override
            public Storage storage(NodeId node, Storage storage) {
                return node.name().startsWith("us") ? StorageFaults.dropsWhatItIsBrought(storage) : storage;
            }
        };
        SimulatedCluster c = SimulatedCluster.of(Setup.ofRegions("eu=1,us=1").with(planted));
        new LagReader(c.world()).begin();
        c.node("eu1").locally().put("k", "v");
        assertThatThrownBy(() -> c.pass(5 * SECOND)).hasMessageContaining("LagIsNeverTooLow");
    }

    @Test
    @Tag("planted")
    void localWritesThatWaitForAnotherRegionAreFound() {
        RunOptions options =
                RunOptions.defaults().withRegions().withFittings(CoordinationFaults.coordinatorWaitsForAll());
        PlantedSeeds.of(PlantedRegionFaultsTest.class)
                .assertFound(
                        "local writes wait for all",
                        40,
                        seed -> Run.of(seed, options).violations().stream()
                                .anyMatch(violation -> violation.invariant().equals("LocalRequestsStayLocal")));
    }
}
