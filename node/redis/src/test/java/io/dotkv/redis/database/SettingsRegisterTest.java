package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.AgreeingCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class SettingsRegisterTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private final Scheduler scheduler = new Scheduler() {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            tasks.add(task);
            return () -> {};
        }
    };
    private final AgreeingCluster cluster = new AgreeingCluster(1, 1, "a");
    private final SettingsRegister register = registerWith(DeclaredCaches.NONE);

    private SettingsRegister registerWith(DeclaredCaches caches) {
        return new SettingsRegister(cluster, scheduler, OptionalInt.empty(), caches);
    }

    @Test
    void aStartSetsWhatTheOptionsNameAndKeepsTheRest() {
        register.start();
        assertThat(set(EvictionPolicy.VOLATILE_TTL)).isCompleted();

        SettingsRegister restarted =
                registerWith(new DeclaredCaches(Map.of(1, 5L, 2, 7L), Map.of(3, EvictionPolicy.ALLKEYS_LFU)));
        tasks.clear();
        restarted.start();
        List.copyOf(tasks).forEach(Runnable::run);

        assertThat(restarted.current().caches())
                .startsWith(
                        CacheLimit.NONE,
                        CacheLimit.NONE,
                        new CacheLimit(EvictionPolicy.VOLATILE_TTL, 7),
                        new CacheLimit(EvictionPolicy.ALLKEYS_LFU, 0));
    }

    @Test
    void laterRequestsAlsoWaitForTheEndOfAReplacedPolicy() {
        register.start();
        assertThat(set(EvictionPolicy.ALLKEYS_LRU)).isCompleted();
        assertThat(set(EvictionPolicy.NOEVICTION)).isNotDone();

        CompletionStage<Void> repeated = set(EvictionPolicy.NOEVICTION);
        assertThat(repeated).isNotDone();
        assertThat(set(EvictionPolicy.VOLATILE_LRU)).isNotDone();

        List.copyOf(tasks).forEach(Runnable::run);
        assertThat(repeated).isCompleted();
        assertThat(set(EvictionPolicy.VOLATILE_LRU)).isCompleted();
    }

    private CompletionStage<Void> set(EvictionPolicy policy) {
        return register.update(settings -> settings.withCache(2, new CacheLimit(policy, 0)))
                .thenCompose(_ -> register.oldPoliciesEnded());
    }
}
