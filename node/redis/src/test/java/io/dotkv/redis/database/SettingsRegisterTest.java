package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.cluster.api.state.KeyspaceSettings.CacheLimit;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.AgreeingCluster;
import java.util.ArrayList;
import java.util.List;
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
    private final SettingsRegister register =
            new SettingsRegister(new AgreeingCluster(1, 1, "a"), scheduler, _ -> false, OptionalInt.empty());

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
