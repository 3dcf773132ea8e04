package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Evictions;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much a full cache holds its writers back, in simulated time. */
@Tag("simulation")
class CacheFloodTest {
    private static final int CACHE = 2;
    private static final Bytes VALUE = Bytes.wrap(new byte[32_000]);

    private final SimulatedCluster c = SimulatedCluster.of(3);
    private int writes;

    @Test
    void writersOfASmallCacheDoNotWaitForAnEvictorThatRests() {
        CacheLimit limit = new CacheLimit(EvictionPolicy.ALLKEYS_LRU, 1 << 20);
        c.await(c.node("n1").machine().changeSettings(all -> all.withCache(CACHE, limit)));
        c.pass(Evictions.LEASE_NANOS);

        assertThat(flood(CACHE)).isLessThan(2 * flood(CACHE + 1));
    }

    /** Writes new keys, and returns the nanoseconds that this took. */
    private long flood(int database) {
        long beganNanos = c.nowNanos();
        c.await(CompletableFuture.allOf(
                Stream.generate(() -> write(database, 12).toCompletableFuture())
                        .limit(24)
                        .toArray(CompletableFuture<?>[]::new)));
        return c.nowNanos() - beganNanos;
    }

    private CompletionStage<Boolean> write(int database, int count) {
        ScriptedNode node = c.nodes().get(++writes % 3);
        Command set = Command.of(Verbs.named("set"), DatabaseKeys.stored(database, Key.of("k" + writes)), VALUE);
        return node.replication()
                .run(new RunCommands(
                        List.of(set), Consistency.QUORUM, new CommandId(1, writes), 0, false, node.deadlineNanos()))
                .thenCompose(result -> {
                    assertThat(result.orElseThrow().getFirst().orElseThrow().reply())
                            .isEqualTo(Reply.OK);
                    return count == 1 ? CompletableFuture.completedFuture(true) : write(database, count - 1);
                });
    }
}
