package io.dotkv.simulation.scenario;

import static io.dotkv.replication.api.Consistency.ALL;
import static io.dotkv.replication.api.Consistency.ONE;
import static io.dotkv.simulation.SimulatedCluster.PARTITIONS;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.engine.rocksdb.RocksEngine;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.replication.api.ScrubSettings;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.simulation.ScriptedClient;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.storage.api.Digests;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes on real RocksDB files that are really damaged: the scrub finds it, it is mended, and nothing is deleted
 * elsewhere.
 */
@Tag("simulation")
class DamagedDisksTest {
    private static final int KEYS = 40;
    private static final String CART = "cart";

    @TempDir
    private Path folder;

    private final Map<NodeId, Engine> engines = new TreeMap<>();
    private UnaryOperator<Storage> tampering = storage -> storage;
    private SimulatedCluster c = SimulatedCluster.of(1);
    private final SeededRandom random = new SeededRandom(5);
    private final Bytes value = Bytes.wrap(Samples.array(random, 50_000));

    /** Three nodes, on which some keys and a large one are everywhere and in files. */
    private void start(ScrubSettings scrubs) {
        c = SimulatedCluster.of(SimulatedCluster.Setup.of(3)
                .with(ReplicationSettings.DEFAULTS.with(scrubs))
                .with(new OnRocksDb()));
        for (int key = 0; key < KEYS; key++) {
            put("key " + key, Bytes.wrap(Samples.array(random, 5_000)));
        }
        put(CART, value);
        for (ScriptedNode node : c.nodes()) {
            restart(node, () -> {});
        }
        settle();
    }

    private void start() {
        start(ScrubSettings.DEFAULT);
    }

    /** Nodes with real files. */
    private final class OnRocksDb implements FaultHooks {
        @Override
        public Engine engine(NodeId node, Engine simulated) {
            Engine engine = RocksEngine.open(new EngineSettings(
                    folder.resolve(node.name()).resolve("engine"), 8 << 20, 8 << 20, EngineSettings.Compression.NONE));
            engines.put(node, engine);
            return engine;
        }

        @Override
        public Storage storage(NodeId node, Storage storage) {
            return tampering.apply(storage);
        }
    }

    @AfterEach
    void stop() {
        c.nodes().stream()
                .map(ScriptedNode::machine)
                .filter(SimulatedNode::isUp)
                .forEach(node -> node.storage().close());
    }

    private void put(String key, Bytes payload) {
        ScriptedClient client = c.node("n1").at(ALL);
        client.applied(client.write(key, new Mutation.Replace<>(Optional.of(payload), Optional.empty())));
    }

    private void settle() {
        c.pass(20 * SECOND);
    }

    /** Something done to the files of a stopped node. */
    private interface Deed {
        void run() throws IOException;
    }

    private void restart(ScriptedNode node, Deed meanwhile) {
        node.stop();
        try {
            meanwhile.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        node.start();
        settle();
    }

    private ScrubReport scrub(ScriptedNode node) {
        Result<ScrubReport> result = c.await(node.replication().scrub(new ScrubJob(Set.of(), 0), soFar -> true));
        assertThat(result).isInstanceOf(Result.Done.class);
        return result.orElseThrow();
    }

    private Row row(ScriptedNode node, String key) {
        Outcome<Row> outcome =
                c.await(node.machine().storage().call(new Requests.Read(1, Key.of(key), Long.MAX_VALUE)));
        assertThat(outcome).as("the row of %s at %s", key, node.id()).isInstanceOf(Outcome.Done.class);
        return ((Outcome.Done<Row>) outcome).value();
    }

    private void assertAllIsEqualEverywhere(Bytes... ofCart) {
        for (ScriptedNode node : c.nodes()) {
            for (int key = 0; key < KEYS; key++) {
                assertThat(row(node, "key " + key).leaves()).hasSize(1);
                assertThat(row(node, "key " + key).leaves())
                        .isEqualTo(row(c.node("n1"), "key " + key).leaves());
            }
            assertThat(row(node, CART).leaves().stream().map(Leaf::payload)).containsExactlyInAnyOrder(ofCart);
            assertThat(row(node, CART).leaves())
                    .isEqualTo(row(c.node("n1"), CART).leaves());
        }
        ScrubReport after = scrub(c.node("n2"));
        assertThat(isDamageFound(after)).as(after.toString()).isFalse();
        assertThat(after.partitionsNotCompared()).isZero();
    }

    /** Where the engine has the row of the cart. */
    private static byte[] place() {
        Key key = Key.of(CART);
        PartitionId partition = new Partitioning(PARTITIONS).partitionOf(key);
        ByteWriter place = new ByteWriter(16);
        place.writeByte((byte) (partition.number() >>> 8));
        place.writeByte((byte) partition.number());
        place.writeByte((byte) 1);
        place.writeRaw(key.bytes().array());
        return place.toByteArray();
    }

    private Engine engine(ScriptedNode node) {
        return Objects.requireNonNull(engines.get(node.id()));
    }

    private void overwrite(ScriptedNode node, byte[] row) {
        Engine.Batch batch = new Engine.Batch();
        batch.put(place(), row);
        engine(node).write(batch, true);
    }

    /** Flips a bit in every file of the node that has this part of the cart's value. */
    private void flip(ScriptedNode node) throws IOException {
        byte[] part = Arrays.copyOfRange(value.array(), 25_000, 25_100);
        int flipped = 0;
        try (Stream<Path> files = Files.list(folder.resolve(node.id().name()).resolve("engine"))) {
            for (Path file : files.filter(any -> any.toString().matches(".*\\.(sst|blob)"))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                String text = new String(bytes, StandardCharsets.ISO_8859_1);
                int at = text.indexOf(new String(part, StandardCharsets.ISO_8859_1));
                if (at >= 0) {
                    bytes[at] ^= 1;
                    Files.write(file, bytes);
                    flipped++;
                }
            }
        }
        assertThat(flipped).isPositive();
    }

    @Test
    void anUndamagedClusterHasNoDifferences() {
        start();
        ScrubReport report = scrub(c.node("n3"));
        assertThat(isDamageFound(report)).isFalse();
        assertThat(report.partitionsDone()).isEqualTo(PARTITIONS);
        assertThat(report.partitionsNotCompared()).isZero();
        assertThat(report.rows()).isEqualTo(KEYS + 1);
        assertThat(report.bytes()).isGreaterThan(KEYS * 5_000);
        assertThat(report.findings()).isEmpty();
    }

    @Test
    void aByteFlippedInAFileIsFoundByTheScrubAndMendedByTheNextStartOfItsNode() {
        start();
        ScriptedNode cyd = c.node("n3");
        restart(cyd, () -> flip(cyd));
        ScrubReport found = scrub(c.node("n1"));
        assertThat(found.unreadable()).isEqualTo(1);
        assertThat(isAllMended(found)).isFalse();
        assertThat(found.findings())
                .anySatisfy(finding -> assertThat(finding.sentence()).contains("a part of the files of n3"));
        restart(cyd, () -> {});
        assertThat(folder.resolve("n3/engine.damaged-1")).isDirectory();
        assertAllIsEqualEverywhere(value);
    }

    @Test
    void aKeyInADamagedBlockIsServedAgainBeforeAnythingIsRestarted() {
        start();
        ScriptedNode cyd = c.node("n3");
        restart(cyd, () -> flip(cyd));
        assertThat(c.await(cyd.machine().storage().call(new Requests.Read(1, Key.of(CART), Long.MAX_VALUE))))
                .isInstanceOf(Outcome.Refused.class);
        settle();
        assertThat(row(cyd, CART).leaves()).isEqualTo(row(c.node("n1"), CART).leaves());
        assertThat(cyd.replication().status().care().rowsMended()).isEqualTo(1);
    }

    @Test
    void aRowThatFailsItsChecksumIsFoundByTheScrubOfAnotherNodeAndReplaced() {
        start();
        rowThatFailsItsChecksum();
    }

    private void rowThatFailsItsChecksum() {
        overwrite(c.node("n3"), new byte[] {7});
        ScrubReport report = scrub(c.node("n1"));
        assertThat(report.damagedRows()).isEqualTo(1);
        assertThat(isAllMended(report)).as(report.toString()).isTrue();
        assertAllIsEqualEverywhere(value);
    }

    @Test
    void aValueThatHasChangedSilentlyIsKeptBesideTheOtherOneOnAllNodes() {
        start();
        changedSilently();
    }

    private void changedSilently() {
        Leaf leaf = row(c.node("n3"), CART).leaves().getFirst();
        Bytes rotten = Bytes.utf8("not what was written");
        overwrite(
                c.node("n3"),
                Encoding.encodeRow(
                        new Row(List.of(new Leaf(leaf.dot(), leaf.path(), leaf.time(), rotten)), DotSet.EMPTY)));
        ScrubReport report = scrub(c.node("n1"));
        assertThat(report.differences()).isEqualTo(1);
        assertThat(isAllMended(report)).as(report.toString()).isTrue();
        settle();
        assertAllIsEqualEverywhere(value, rotten);
    }

    @Test
    void aRowThatHasVanishedSilentlyComesBackAsANewWrite() {
        start();
        Engine.Batch batch = new Engine.Batch();
        batch.delete(place());
        engine(c.node("n3")).write(batch, true);
        ScrubReport report = scrub(c.node("n3"));
        assertThat(report.differences()).isEqualTo(1);
        assertThat(isAllMended(report)).as(report.toString()).isTrue();
        settle();
        assertAllIsEqualEverywhere(value);
    }

    @Test
    void whatIsWrittenDuringAScrubIsNoDifference() {
        start();
        CompletionStage<Result<ScrubReport>> scrub =
                c.node("n1").replication().scrub(new ScrubJob(Set.of(), 20_000), soFar -> true);
        for (int round = 0; round < 20; round++) {
            for (int key = 0; key < KEYS; key += 3) {
                ScriptedNode through = c.nodes().get((round + key) % 3);
                var _ = through.at(ONE).beginPut("key " + key, "round " + round);
            }
            c.pass(SECOND);
        }
        ScrubReport report = c.await(scrub).orElseThrow();
        assertThat(isDamageFound(report)).as(report.toString()).isFalse();
    }

    @Test
    void theBackgroundScrubFindsItWithinItsPeriod() {
        long periodNanos = 600 * SECOND;
        start(new ScrubSettings(periodNanos, 1 << 20));
        overwrite(c.node("n3"), new byte[] {7});
        for (long passed = 0; passed < 8 * periodNanos / 7 && rowsMended() == 0; passed += SECOND) {
            c.pass(SECOND);
        }
        assertThat(rowsMended()).isEqualTo(1);
        assertThat(row(c.node("n3"), CART).leaves())
                .isEqualTo(row(c.node("n1"), CART).leaves());
    }

    private long rowsMended() {
        return c.node("n3").replication().status().care().rowsMended();
    }

    @Test
    void whoScrubsAPartitionThatThereIsNotIsToldSo() {
        start();
        Result<ScrubReport> result =
                c.await(c.node("n1").replication().scrub(new ScrubJob(Set.of(new PartitionId(77)), 0), soFar -> true));
        assertThat(result)
                .isInstanceOfSatisfying(
                        Result.Failed.class,
                        failed -> assertThat(failed.failure().message())
                                .contains("there is no partition 77; they are 0 to 3"));
    }

    /** Planted: a damaged row passes for an absent one. The read notices. */
    @Test
    void aReplicaThatTakesADamagedRowForAnAbsentOneIsCaught() {
        start();
        DotSet all = clockOf(c.node("n3"));
        Refusal.Reason damaged = Refusal.Reason.DAMAGED;
        tampering = storage -> tampered(
                storage,
                Requests.Read.class,
                outcome -> outcome instanceof Outcome.Refused<?>(Refusal refusal) && refusal.reason() == damaged
                        ? Outcome.done(new Row(List.of(), all))
                        : outcome);
        restart(c.node("n3"), () -> {});
        overwrite(c.node("n3"), new byte[] {7});
        assertThatThrownBy(() -> c.node("n3").at(ALL).read(CART))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("n3: it lacks a value that no write has replaced");
    }

    private DotSet clockOf(ScriptedNode node) {
        Outcome<List<PartitionClock>> clocks = c.await(node.machine().storage().call(new Requests.Clocks(Set.of())));
        return ((Outcome.Done<List<PartitionClock>>) clocks)
                .value().stream().map(PartitionClock::clock).reduce(DotSet.EMPTY, DotSet::union);
    }

    /** Planted: the digest of a row is made of its dots alone. */
    @Test
    void aDigestThatIgnoresPayloadsIsCaught() {
        tampering = storage -> tampered(
                storage,
                Requests.Digest.class,
                outcome -> outcome instanceof Outcome.Done<?>(Object value0) && value0 instanceof Digests digests
                        ? Outcome.done(new Digests(
                                digests.clock(),
                                digests.bytes(),
                                digests.ranges().stream()
                                        .map(range -> new Digests.Range(
                                                range.end(),
                                                range.rows(),
                                                range.damaged(),
                                                range.unsettled(),
                                                Digests.NO_ROWS))
                                        .toList()))
                        : outcome);
        start();
        assertThatThrownBy(this::changedSilently).isInstanceOf(AssertionError.class);
    }

    /** A storage of which the answers of one call are changed. */
    private static Storage tampered(Storage real, Class<?> call, UnaryOperator<Outcome<?>> change) {
        return (Storage) Proxy.newProxyInstance(
                Storage.class.getClassLoader(), new Class<?>[] {Storage.class}, (proxy, called, arguments) -> {
                    Object answer = called.invoke(real, arguments);
                    return arguments != null && call.isInstance(arguments[0])
                            ? ((CompletionStage<?>) answer).thenApply(outcome -> change.apply((Outcome<?>) outcome))
                            : answer;
                });
    }

    @Test
    void aNewLimitSlowsTheBackgroundScrubOfARunningNode() {
        start(new ScrubSettings(10 * SECOND, 1 << 20));
        LocalReplication slowed = c.node("n1").replication();
        LocalReplication other = c.node("n2").replication();
        slowed.limitScrub(1);
        c.pass(10 * SECOND);
        long ofSlowed = slowed.status().care().partitionsScrubbed();
        long ofOther = other.status().care().partitionsScrubbed();
        c.pass(10 * SECOND);

        assertThat(slowed.status().care().partitionsScrubbed()).isEqualTo(ofSlowed);
        assertThat(other.status().care().partitionsScrubbed()).isGreaterThan(ofOther);
    }

    private static boolean isDamageFound(ScrubReport report) {
        return report.damagedRows() + report.unreadable() + report.differences() > 0;
    }

    private static boolean isAllMended(ScrubReport report) {
        return report.unreadable() == 0 && report.mended() >= report.damagedRows() + report.differences();
    }
}
