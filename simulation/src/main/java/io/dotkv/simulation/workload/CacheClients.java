package io.dotkv.simulation.workload;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.CacheHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that overfill a cache during the faults. The other clients of the run check that their databases lose
 * nothing. The policy is off while the replicas are compared. Afterwards a limit of one byte must empty the cache.
 */
public final class CacheClients implements CheckedClients {
    private static final List<EvictionPolicy> POLICIES =
            List.of(EvictionPolicy.ALLKEYS_LRU, EvictionPolicy.ALLKEYS_LFU, EvictionPolicy.ALLKEYS_RANDOM);
    private static final long CALL_NANOS = 2_000 * ClientPorts.MILLI;
    private static final int LOOKS = 200;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final CacheHistory history = new CacheHistory();
    private final EvictionPolicy policy;
    private CompletableFuture<?> work = CompletableFuture.completedFuture(false);
    private boolean isOver;

    public CacheClients(ClientPorts ports) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports.inOneRegion());
        this.policy = POLICIES.get(ports.random().nextInt(POLICIES.size()));
    }

    @Override
    @SuppressWarnings("DistinctVarargsChecker") // The equal calls start two clients.
    public void begin() {
        CacheHistory.KEYS.forEach(
                key -> ports.history().commanded(DatabaseKeys.stored(CacheHistory.DATABASE, Key.of(key))));
        work = CompletableFuture.allOf(
                        limit(new CacheLimit(policy, CacheHistory.MAX_BYTES)),
                        rounds.work(history, 300, () -> !isOver),
                        rounds.work(history, 300, () -> !isOver))
                .thenCompose(_ -> limit(CacheLimit.NONE));
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        rounds.useOnly(rest.views().keySet());
        return work.thenCompose(_ -> rounds.check(history, "EvictedKeysStayAway", "An eviction leaves no older value."))
                .thenCompose(_ -> limit(new CacheLimit(policy, 1)))
                .thenCompose(_ -> awaitEmpty(LOOKS))
                .thenCompose(_ -> limit(CacheLimit.NONE));
    }

    private CompletableFuture<Boolean> awaitEmpty(int looks) {
        List<String> left = new ArrayList<>();
        return rounds.insist(CacheHistory.readAll(left::addAll)).thenCompose(_ -> {
            if (!left.isEmpty() && looks == 0) {
                ports.violated("CachesShrink", "A cache shrinks to its limit.", "it still has " + left);
            }
            return left.isEmpty() || looks == 0 ? CompletableFuture.completedFuture(true) : awaitEmpty(looks - 1);
        });
    }

    /** Asks nodes until one has set the limit. */
    private CompletableFuture<Boolean> limit(CacheLimit limit) {
        CompletableFuture<Optional<Boolean>> answer = new CompletableFuture<>();
        ports.within(
                200,
                () -> ports.<Boolean>call(
                        "set " + limit,
                        CALL_NANOS,
                        (node, _) -> node.changeSettings(settings -> settings.withCache(CacheHistory.DATABASE, limit)),
                        answer::complete));
        return answer.thenCompose(
                isSet -> isSet.orElse(false) ? CompletableFuture.completedFuture(true) : limit(limit));
    }
}
