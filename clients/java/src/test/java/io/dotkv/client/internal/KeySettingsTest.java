package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Codec;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeySettingsTest {
    @Test
    void aViewLeavesTheLevelToTheClusterUnlessOneIsChosenAndNeverReadsAtEachQuorum() {
        KeySettings<String, String> usual = new KeySettings<>(Codec.text(), Codec.text());
        KeySettings<String, String> each = usual.withConsistency(Consistency.EACH_QUORUM);
        assertThat(List.of(usual.level(), usual.readLevel(), each.level(), each.readLevel()))
                .map(Enum::name)
                .containsExactly(
                        "CONSISTENCY_UNSPECIFIED", "CONSISTENCY_UNSPECIFIED", "EACH_QUORUM", "CONSISTENCY_UNSPECIFIED");
    }
}
