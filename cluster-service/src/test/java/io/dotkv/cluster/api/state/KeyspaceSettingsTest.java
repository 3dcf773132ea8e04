package io.dotkv.cluster.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class KeyspaceSettingsTest {
    private KeyspaceSettings settings = KeyspaceSettings.DEFAULT;

    private int start(int member, int option) {
        settings = settings.afterStart(member, OptionalInt.of(option), _ -> true);
        return settings.strictDatabase();
    }

    @Test
    void onlyAChangedOptionUndoesAMove() {
        assertThat(start(1, 15)).isEqualTo(15);
        assertThat(start(2, 15)).isEqualTo(15);
        assertThat(start(1, 7)).isEqualTo(7);
        assertThat(start(2, 15)).as("a restart").isEqualTo(7);
        assertThat(start(3, 15)).as("a new node").isEqualTo(7);
        assertThat(start(3, 15)).as("its restart").isEqualTo(7);
        assertThat(start(1, 15)).isEqualTo(15);
    }

    @Test
    void theNumberOutlastsTheOptionThatSetIt() {
        start(1, 15);
        settings = settings.afterStart(1, OptionalInt.empty(), _ -> true);
        assertThat(settings.strictDatabase()).isEqualTo(15);
        assertThat(start(2, 7)).isEqualTo(7);
        assertThat(settings.afterStart(3, OptionalInt.of(9), member -> member != 2)
                        .strictDatabase())
                .isEqualTo(9);
    }

    @Test
    void theRegisterKeepsTheSettingsAndRefusesAStaleChange() throws MalformedException {
        start(1, KeyspaceSettings.NO_STRICT_DATABASE);
        SettingsRecord first = new SettingsRecord(
                1, settings.withCache(3, new KeyspaceSettings.CacheLimit(EvictionPolicy.ALLKEYS_LRU, Long.MAX_VALUE)));
        ClusterState state = States.after(States.formedBy("a", "b", "c"), new SettingsChange(first));
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state))).isEqualTo(state);
        assertThat(new SettingsChange(new SettingsRecord(1, settings)).apply(state))
                .isInstanceOf(StateChange.Outcome.Refused.class);
    }

    @Test
    void onlyAChangedOptionUndoesTheChoiceOfAnOperator() {
        KeyspaceSettings chosen = KeyspaceSettings.DEFAULT
                .afterStart(1, OptionalInt.of(1), number -> number > 0)
                .afterChoice(1, false);

        assertThat(chosen.afterStart(1, OptionalInt.of(1), number -> number > 0))
                .isEqualTo(chosen);
        assertThat(chosen.afterStart(2, OptionalInt.of(1), number -> number > 0).strictDatabase())
                .isEqualTo(KeyspaceSettings.NO_STRICT_DATABASE);
        assertThat(chosen.afterStart(1, OptionalInt.of(9), number -> number > 0).strictDatabase())
                .isEqualTo(9);
        assertThat(chosen.afterChoice(5, false)).isEqualTo(chosen);
    }
}
