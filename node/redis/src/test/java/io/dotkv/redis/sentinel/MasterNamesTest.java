package io.dotkv.redis.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MasterNamesTest {

    private final MasterNames names = new MasterNames();

    @Test
    void aNameOutlivesTheNodeThatWasAsked() {
        names.hear(List.of("shop"));
        names.hear(List.of());
        assertThat(names.all()).containsExactly("shop");
    }

    @Test
    void theOldestNameMakesRoomAndDoesNotReturnFromOtherNodes() {
        names.hear(List.of("old"));
        IntStream.range(0, MasterNames.MAX_NAMES).forEach(number -> names.add("name" + number));
        names.hear(List.of("old", "new"));
        assertThat(names.all()).hasSize(MasterNames.MAX_NAMES).contains("new").doesNotContain("old", "name0");
    }
}
