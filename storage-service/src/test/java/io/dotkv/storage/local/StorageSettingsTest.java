package io.dotkv.storage.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.replica.ReplicaSettings;
import io.dotkv.storage.shard.ShardSettings;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class StorageSettingsTest {
    private static final StorageSettings DEFAULTS = StorageSettings.defaults(StorageSettings.Durability.SYNC, 2);

    @Test
    void aWitherChangesOneComponent() throws ReflectiveOperationException {
        assertThat(changed(DEFAULTS, DEFAULTS.with(new StorageSettings.Threads(7, 8))))
                .containsExactly("threads");
        assertThat(changed(DEFAULTS, DEFAULTS.with(new ShardSettings(false, 1, 2, Duration.ofMillis(3)))))
                .containsExactly("shards");
        assertThat(changed(DEFAULTS, DEFAULTS.with(new ReplicaSettings(new KeyLimits(1, 2, 3), 4))))
                .containsExactly("replicas");
        assertThat(changed(DEFAULTS, DEFAULTS.withPeriodicSync(Duration.ofMillis(1))))
                .containsExactly("periodicSync");
        ShardSettings shards = DEFAULTS.shards();
        assertThat(changed(shards, shards.withQueueBytes(1))).containsExactly("queueBytes");
        ReplicaSettings replicas = DEFAULTS.replicas();
        assertThat(changed(replicas, replicas.withKeyLimits(new KeyLimits(1, 2, 3))))
                .containsExactly("keyLimits");
        assertThat(changed(replicas, replicas.withSummaryBytes(1))).containsExactly("summaryBytes");
        assertThat(changed(replicas, replicas.withHotRowBytes(1))).containsExactly("hotRowBytes");
        KeyLimits limits = replicas.keyLimits();
        assertThat(changed(limits, limits.withSiblings(1))).containsExactly("siblings");
        assertThat(changed(limits, limits.withLeafBytes(1))).containsExactly("leafBytes");
    }

    @Test
    void settingsWithWhichNothingWorksAreRefused() {
        for (ThrowingCallable impossible : List.<ThrowingCallable>of(
                () -> new StorageSettings.Threads(0, 1),
                () -> new StorageSettings.Threads(1, 0),
                () -> DEFAULTS.shards().withQueueBytes(0),
                () -> new ShardSettings(true, 0, 1, Duration.ZERO),
                () -> new ReplicaSettings(KeyLimits.DEFAULT, -1),
                () -> new KeyLimits(0, 1, 1),
                () -> DEFAULTS.withPeriodicSync(Duration.ZERO))) {
            assertThatThrownBy(impossible).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static List<String> changed(Record before, Record after) throws ReflectiveOperationException {
        List<String> changed = new ArrayList<>();
        for (RecordComponent component : before.getClass().getRecordComponents()) {
            if (!component
                    .getAccessor()
                    .invoke(after)
                    .equals(component.getAccessor().invoke(before))) {
                changed.add(component.getName());
            }
        }
        return changed;
    }
}
