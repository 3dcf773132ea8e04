package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.replication.api.Consistency.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PageToken;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.Partitioning;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What clients get from a cluster in which nothing goes wrong. */
class WritesAndReadsTest extends ThreeNodes {
    private static final Place SET = new Place(List.of(), DataType.ADD_WINS_SET);
    private static final Step COUNT = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(1));

    private static Step adding(String element) {
        return new Step(SET, new TypeChange.Add(Bytes.utf8(element)));
    }

    private static Step removing(String element) {
        return new Step(SET, new TypeChange.Remove(Bytes.utf8(element)));
    }

    @Test
    void twoPutsWithTheSameContextAreTwoSiblingsEverywhereAndAPutWithTheirContextLeavesOne() {
        ContextToken first = n1.put("k", "old").context();
        n2.at(QUORUM).after(first).put("k", "left");
        n3.at(QUORUM).after(first).put("k", "right");
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.get("k")).containsExactlyInAnyOrder("left", "right");
        }
        ContextToken both = n2.at(QUORUM).read("k").context();
        assertThat(n1.at(QUORUM).after(both).put("k", "both").replaced()).isEqualTo(2);
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.get("k")).containsExactly("both");
        }
    }

    @Test
    void equalValuesThatWereWrittenConcurrentlyAreShownOnceAndOneContextCoversThemAll() {
        ContextToken first = n1.at(ALL).put("k", "old").context();
        n2.at(ALL).after(first).put("k", "same");
        n3.at(ALL).after(first).put("k", "same");
        c.assertEverywhere("k", "same", "same");
        PlainValues shown = n1.at(QUORUM).read("k");
        assertThat(shown.values())
                .as("the newest")
                .containsExactly(n1.row("k").newestFirst().getFirst());
        n1.at(ALL).after(shown.context()).put("k", "next");
        c.assertEverywhere("k", "next");
    }

    @Test
    void tenClientsThatReadModifyAndWriteNeverLeaveMoreSiblingsThanThereAreClients() {
        RandomSource random = new SeededRandom(3);
        int most = 0;
        for (int round = 0; round < 15; round++) {
            List<CompletableFuture<Result<PlainValues>>> reads = new ArrayList<>();
            List<CompletableFuture<Result<AppliedWrite>>> writes = new ArrayList<>();
            for (int client = 0; client < 10; client++) {
                reads.add(c.nodes().get(random.nextInt(3)).at(QUORUM).beginRead("k"));
            }
            for (CompletableFuture<Result<PlainValues>> read : reads) {
                PlainValues answer = c.await(read).orElseThrow();
                most = Math.max(most, answer.values().size());
                writes.add(c.nodes()
                        .get(random.nextInt(3))
                        .at(QUORUM)
                        .after(answer.context())
                        .beginPut("k", "client " + writes.size()));
            }
            writes.forEach(write -> n1.at(QUORUM).applied(write));
        }
        assertThat(most).isBetween(2, 10);
    }

    @Test
    void aRetryThroughAnotherNodeIsTheSameWrite() {
        AppliedWrite first = n1.at(QUORUM).as("same").put("k", "v");
        assertThat(n2.at(QUORUM).as("same").put("k", "v").dot()).isEqualTo(first.dot());
        for (ScriptedNode node : c.nodes()) {
            node.at(QUORUM).as("update").update("typed", COUNT, adding("fig"));
        }
        assertThat(n2.at(QUORUM).content("typed").counter()).isEqualTo(OptionalLong.of(1));
        assertThat(c.issued()).isEqualTo(2);
    }

    @Test
    void aContextOfAnotherPartitionOrNoContextAtAllIsRefusedAndNothingIsWritten() {
        ContextToken elsewhere = n1.put("k0", "v").context();
        Partitioning partitioning = new Partitioning(SimulatedCluster.PARTITIONS);
        String key = "k1";
        while (partitioning.partitionOf(Key.of(key)).equals(c.partitionOf("k0"))) {
            key += "1";
        }
        assertThat(refusal(n1, key, elsewhere)).isEqualTo(Failure.Reason.MISPLACED_TOKEN);
        assertThat(refusal(n1, "k0", new ContextToken("garbage"))).isEqualTo(Failure.Reason.MALFORMED_TOKEN);
        assertThat(c.issued()).isEqualTo(1);
    }

    private Failure.Reason refusal(ScriptedNode node, String key, ContextToken context) {
        Result<AppliedWrite> result = c.await(node.at(QUORUM).after(context).beginPut(key, "v"));
        return ((Result.NotApplied<AppliedWrite>) result).failure().reason();
    }

    @Test
    void anAdditionToASetWinsOverARemovalThatHasNotSeenIt() {
        n1.at(QUORUM).update("k", adding("fig"));
        n1.at(QUORUM).update("k", adding("pear"));
        var removal = n2.at(QUORUM).beginUpdate("k", removing("fig"));
        var addition = n3.at(QUORUM).beginUpdate("k", adding("fig"));
        n2.at(QUORUM).applied(removal);
        n3.at(QUORUM).applied(addition);
        assertThat(n1.at(QUORUM).content("k").addWinsSet()).contains(Bytes.utf8("pear"));
        n1.at(QUORUM).update("k", removing("fig"));
        for (ScriptedNode node : c.nodes()) {
            assertThat(node.at(QUORUM).content("k").addWinsSet()).containsExactly(Bytes.utf8("pear"));
        }
    }

    @Test
    void aPutWithTheContextOfAGetLeavesTheTypesOfTheKeyAloneAndADeleteDoesNot() {
        n1.at(ALL).put("k", "plain");
        n2.at(ALL).update("k", COUNT);
        PlainValues read = n3.at(ALL).read("k");
        assertThat(read.values()).hasSize(1);
        assertThat(read.types()).containsExactly(DataType.COUNTER);
        n3.at(ALL).after(read.context()).put("k", "next");
        n1.at(ALL).put("k", "blind");
        assertThat(n2.at(ALL).content("k").values()).containsExactly(Bytes.utf8("blind"));
        assertThat(n2.at(ALL).content("k").counter()).isEqualTo(OptionalLong.of(1));
    }

    @Test
    void aDrainedNodeTakesNoMoreAndFinishesWhatItTook() {
        var running = n1.at(QUORUM).beginPut("k", "v");
        var drained = n1.replication().drain().toCompletableFuture();
        assertThat(drained).isNotDone();
        var refused = (Result.NotApplied<AppliedWrite>) c.await(n1.at(QUORUM).beginPut("k", "late"));
        assertThat(refused.failure().reason()).isEqualTo(Failure.Reason.STOPPING);
        n1.at(QUORUM).applied(running);
        c.await(drained);
        n1.restart(disk -> {});
    }

    @Test
    void moreRequestsThanTheLimitWaitAndAreAnswered() {
        ReplicationSettings usual = ReplicationSettings.DEFAULTS;
        var few = new ReplicationSettings.Requests(
                200, usual.requests().maxBytes(), 4, usual.requests().maxScanBytes(), 1 << 20, 64);
        try (var busy = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(usual.with(few)))) {
            List<CompletableFuture<Result<AppliedWrite>>> writes = new ArrayList<>();
            for (int number = 0; number < 250; number++) {
                writes.add(busy.node("n1").at(QUORUM).beginPut("k" + number, "v"));
            }
            assertThat(busy.node("n1").replication().status().inFlight()).isEqualTo(200);
            assertThat(writes).map(busy::await).allMatch(Result.Done.class::isInstance);
            assertThat(busy.issued()).isEqualTo(250);
            assertThat(busy.node("n1").replication().status().inFlight()).isZero();
        }
    }

    @Test
    void aRequestThatFindsNoRoomInTimeIsRefusedUndone() {
        ReplicationSettings usual = ReplicationSettings.DEFAULTS;
        var one = new ReplicationSettings.Requests(
                1, usual.requests().maxBytes(), 4, usual.requests().maxScanBytes(), 1 << 20, 64);
        try (var busy = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(usual.with(one)))) {
            busy.nodes().forEach(node -> node.machine().disk().slowDown(60 * SimulatedCluster.SECOND));
            var first = busy.node("n1").at(QUORUM).beginPut("first", "v");
            var second = busy.await(busy.node("n1").at(QUORUM).beginPut("second", "v"));
            busy.nodes().forEach(node -> node.machine().disk().slowDown(0));
            busy.await(first);

            assertThat(second)
                    .isInstanceOfSatisfying(
                            Result.NotApplied.class,
                            refused -> assertThat(refused.failure().reason()).isEqualTo(Failure.Reason.OVERLOADED));
            busy.pass(120 * SimulatedCluster.SECOND);
            assertThat(busy.node("n1").at(ALL).get("second")).isEmpty();
        }
    }

    @Test
    void aNodeWithoutAReplicaOfTheKeyWritesThroughOneThatHasIt() {
        try (var wide = SimulatedCluster.of(4)) {
            for (int number = 0; number < 10; number++) {
                String key = "k" + number;
                for (ScriptedNode node : wide.nodes()) {
                    assertThat(node.at(ALL).put(key, "through " + node.name()).acknowledgedBy())
                            .hasSize(3);
                    assertThat(node.at(ONE).get(key)).containsExactly("through " + node.name());
                }
            }
            assertThat(wide.issued()).isEqualTo(40);
        }
    }

    @Test
    void aScanShowsEveryKeyOnceInByteOrderOverAnyNumberOfPages() {
        try (var wide = SimulatedCluster.of(5)) {
            List<String> keys = new ArrayList<>();
            for (int number = 0; number < 60; number++) {
                keys.add("key-" + (100 + number));
                wide.nodes().get(number % 5).put(keys.getLast(), "v");
            }
            for (int number = 0; number < 30; number++) {
                wide.nodes().get(number % 5).delete(keys.remove(10));
            }
            for (int pageSize : Arrays.asList(1, 2, 7, 20, 100)) {
                for (ScriptedNode node : wide.nodes()) {
                    assertThat(scanned(wide, node, pageSize)).isEqualTo(keys);
                }
            }
        }
    }

    static List<String> scanned(SimulatedCluster cluster, ScriptedNode node, int pageSize) {
        List<String> keys = new ArrayList<>();
        Optional<PageToken> page = Optional.empty();
        do {
            ScanPage result = cluster.await(node.replication()
                            .scan(new Operation.Scan(
                                    Bytes.EMPTY,
                                    page,
                                    pageSize,
                                    QUORUM,
                                    node.at(QUORUM).deadlineNanos())))
                    .orElseThrow();
            assertThat(result.entries()).hasSizeLessThanOrEqualTo(pageSize);
            result.entries()
                    .forEach(entry -> keys.add(new String(entry.key().bytes().array(), StandardCharsets.UTF_8)));
            page = result.next();
        } while (page.isPresent());
        return keys;
    }
}
