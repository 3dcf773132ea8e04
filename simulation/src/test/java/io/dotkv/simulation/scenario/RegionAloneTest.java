package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What goes on in a region that is cut off, besides reads and writes. */
@Tag("simulation")
class RegionAloneTest {
    private final SimulatedCluster c = SimulatedCluster.ofRegions("eu=2,us=2");
    private final ScriptedNode eu1 = c.node("eu1");
    private final ScriptedNode us1 = c.node("us1");

    private long in(int seconds) {
        return eu1.machine().clock().wallMillis() + 1000L * seconds;
    }

    private void put(ScriptedNode node, String key, int seconds) {
        c.done(node.locally()
                .write(
                        key,
                        new Mutation.Replace<>(
                                Optional.of(Bytes.utf8("v")),
                                Optional.empty(),
                                in(seconds),
                                Mutation.Expected.ANYTHING)));
    }

    private void renew(ScriptedNode node, String key) {
        c.done(node.locally().write(key, new Mutation.Typed<>(Update.renewal(in(3600)))));
    }

    @Test
    void itFreesWhatItHasWrittenSinceTheCutAndKeepsWhatTheOtherMayHaveRenewed() {
        put(eu1, "old", 30);
        c.pass(SECOND);
        c.region("us").cutOff();
        c.pass(15 * SECOND);
        renew(us1, "old");
        put(eu1, "new", 1);
        c.pass(60 * SECOND);
        assertThat(eu1.has("new")).isEmpty();
        assertThat(eu1.has("old")).containsExactly("v");

        c.heal();
        c.pass(60 * SECOND);
        assertThat(eu1.has("old")).as("the renewal has come in time").containsExactly("v");
    }

    @Test
    void itFreesNothingWhileOneOfItsNodesCanCarryValuesAcross() {
        c.cut("eu1", "us1", "us2");
        c.cut("eu2", "us2");
        c.pass(15 * SECOND);
        put(eu1, "carried", 30);

        c.pass(20 * SECOND);
        renew(us1, "carried");
        c.region("us").cutOff();
        c.pass(60 * SECOND);
        assertThat(eu1.has("carried")).containsExactly("v");
    }

    @Test
    void itRefusesAtOnceWhatNeedsAMajorityOfAll() {
        c.region("us").cutOff();
        c.pass(10 * SECOND);
        long began = eu1.machine().clock().monotonicNanos();
        Command get = Command.of(Verbs.named("get"), Key.of("k"));
        assertThat(c.await(eu1.replication()
                                .run(new RunCommands(
                                        List.of(get),
                                        Consistency.QUORUM,
                                        new CommandId(1, 1),
                                        0,
                                        false,
                                        eu1.deadlineNanos())))
                        .toString())
                .contains("TOO_FEW_REPLICAS");
        assertThat(eu1.machine().clock().monotonicNanos() - began).isLessThan(SECOND / 10);
    }

    @Test
    void itEvictsFromAFullCache() {
        int cache = 2;
        c.await(eu1.machine()
                .changeSettings(all -> all.withCache(cache, new CacheLimit(EvictionPolicy.ALLKEYS_LRU, 256 << 10))));
        c.pass(2 * SECOND);
        c.region("us").cutOff();
        c.pass(10 * SECOND);
        for (int key = 0; key < 100; key++) {
            Command set = Command.of(
                    Verbs.named("set"), DatabaseKeys.stored(cache, Key.of("k" + key)), Bytes.wrap(new byte[8_000]));
            c.done(us1.replication()
                    .run(new RunCommands(
                            List.of(set), Consistency.DEFAULT, new CommandId(1, key), 0, false, us1.deadlineNanos())));
            c.pass(SECOND / 10);
        }
        assertThat(us1.replication().evictions().evictedKeys()).isPositive();
    }

    @Test
    void itMakesABackupThatNamesTheRegion() {
        us1.locally().put("k", "v");
        assertThat(backUp(eu1)).isEmpty();
        c.region("us").cutOff();
        c.pass(10 * SECOND);
        assertThat(backUp(us1)).isEqualTo("us");
    }

    /** Returns the region that the snapshot names. */
    private String backUp(ScriptedNode node) {
        List<Key> keys = new ArrayList<>();
        BackupOperation.Source source = c.done(node.replication().backups().describe(node.deadlineNanos()));
        BackupOperation.Snapshot snapshot = c.done(node.replication()
                .backups()
                .snapshot(source.clusterId(), c.partitionOf("k").number(), 0, rows -> {
                    rows.forEach(row -> keys.add(row.key()));
                    return CompletableFuture.completedFuture(true);
                }));
        assertThat(keys).containsExactly(Key.of("k"));
        return snapshot.region();
    }
}
