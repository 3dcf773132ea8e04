package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.World.MILLI;
import static io.dotkv.simulation.World.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.Watch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.feed.FeedFilter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link that loses deltas leaves gaps in the clocks of the other region. Work within that region goes on as usual. */
@Tag("simulation")
class FullLinkTest {
    private static final int CACHE = 2;

    private boolean losesDeltas;
    private boolean losesFarPulls;
    private int deltasInUs;
    private int readsInUs;

    private final SimulatedCluster c =
            SimulatedCluster.of(Setup.ofRegions("eu=3,us=3").with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage storage) {
                    boolean isInUs = caller.name().startsWith("us");
                    return !isInUs
                            ? storage
                            : new TamperedStorage(storage) {
                                @Override
                                public CompletionStage<Outcome<Integer>> pull(
                                        Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                                    return losesFarPulls && node.name().startsWith("eu")
                                            ? CompletableFuture.completedFuture(Outcome.unknown("lost"))
                                            : real.pull(request, taker);
                                }
                            }.on(Requests.Apply.class, request -> {
                                        deltasInUs++;
                                        return losesDeltas ? new CompletableFuture<>() : storage.call(request);
                                    })
                                    .on(Requests.Read.class, request -> {
                                        readsInUs++;
                                        return storage.call(request);
                                    });
                }
            }));
    private final ScriptedNode eu1 = c.node("eu1");
    private final ScriptedNode us1 = c.node("us1");

    private void set(ScriptedNode node, String key) {
        Command set =
                Command.of(Verbs.named("set"), DatabaseKeys.stored(CACHE, Key.of(key)), Bytes.wrap(new byte[8_000]));
        CommandId id = new CommandId(1, c.nowNanos());
        c.done(node.replication()
                .run(new RunCommands(List.of(set), Consistency.DEFAULT, id, 0, false, node.deadlineNanos())));
    }

    /** The region us misses the first writes, and then gets the second ones. */
    private void leaveAGap(Runnable missed, Runnable later) {
        losesFarPulls = true;
        losesDeltas = true;
        missed.run();
        c.pass(200 * MILLI);
        losesDeltas = false;
        later.run();
        c.pass(200 * MILLI);
    }

    @Test
    void afterALostDeltaTheLinkIsLeftToPullsUntilTheyHaveCaughtUp() {
        leaveAGap(() -> eu1.locally().put("k", "lost"), () -> {});
        c.pass(4 * SECOND);
        deltasInUs = 0;
        eu1.locally().put("k", "held back");
        c.pass(10 * SECOND);
        assertThat(deltasInUs).isZero();

        eu1.at(Consistency.EACH_QUORUM).put("awaited", "v");
        assertThat(deltasInUs).isPositive();

        losesFarPulls = false;
        c.pass(20 * SECOND);
        c.assertEverywhere("k", "held back");
        losesFarPulls = true;
        eu1.locally().put("k", "fresh");
        c.pass(200 * MILLI);
        c.assertEverywhere("k", "fresh");
    }

    @Test
    void afterACutFreshDeltasDoNotWaitForThePulls() {
        losesFarPulls = true;
        c.region("us").cutOff();
        for (int write = 0; write < 15; write++) {
            eu1.locally().put("missed", "v" + write);
            c.pass(SECOND);
        }
        c.heal();
        c.pass(10 * SECOND);

        eu1.locally().put("k", "fresh");
        c.pass(200 * MILLI);

        c.assertEverywhere("k", "fresh");
    }

    @Test
    void aWatchThatWaitsForAFarGapMakesNoLocalWriteReadFirst() {
        leaveAGap(() -> eu1.locally().put("k", "lost"), () -> eu1.locally().put("k", "later"));
        var _ = new ScriptedConsumer(
                c, "us1", new FeedFilter(FeedFilter.Mode.STATES, Bytes.EMPTY, false), new Watch.FromBeginning());
        c.pass(2 * SECOND);

        readsInUs = 0;
        for (int write = 0; write < 100; write++) {
            us1.locally().put("k", "v" + write);
            c.pass(20 * MILLI);
        }

        assertThat(readsInUs).isZero();
    }

    @Test
    void aCacheEvictsOtherKeysWhileItsOldestFollowAGap() {
        c.await(eu1.machine()
                .changeSettings(all -> all.withCache(CACHE, new CacheLimit(EvictionPolicy.ALLKEYS_LRU, 256 << 10))));
        c.pass(2 * SECOND);
        List<String> keys = IntStream.range(0, 16).mapToObj(key -> "far" + key).toList();
        leaveAGap(() -> keys.forEach(key -> set(eu1, key)), () -> keys.forEach(key -> set(eu1, key)));
        c.region("us").cutOff();
        c.pass(10 * SECOND);

        for (int key = 0; key < 100; key++) {
            set(us1, "near" + key);
            c.pass(SECOND / 10);
        }
        c.pass(5 * SECOND);

        List<Key> held = us1.rows(DatabaseKeys.prefix(CACHE)).stream()
                .filter(row -> !row.row().shown().leaves().isEmpty())
                .map(RowPage.KeyedRow::key)
                .toList();
        assertThat(held)
                .containsAll(keys.stream()
                        .map(key -> DatabaseKeys.stored(CACHE, Key.of(key)))
                        .toList());
        assertThat(held).hasSizeLessThanOrEqualTo(36);
    }

    @Test
    void aBackupWaitsForANearReplicaRatherThanReadAFarOne() {
        eu1.locally().put("k", "v");
        BackupOperation.Source source = c.done(us1.replication().backups().describe(us1.deadlineNanos()));
        c.pass(SECOND);
        losesDeltas = true;
        eu1.locally().put("k", "on its way");

        BackupOperation.Snapshot snapshot = c.done(us1.replication()
                .backups()
                .snapshot(
                        source.clusterId(),
                        c.partitionOf("k").number(),
                        0,
                        _ -> CompletableFuture.completedFuture(true)));

        assertThat(snapshot.node().name()).startsWith("us");
    }
}
