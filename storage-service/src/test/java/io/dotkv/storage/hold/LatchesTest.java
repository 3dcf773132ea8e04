package io.dotkv.storage.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LatchesTest {
    @Test
    void singleCommandsWaitOnlyForThePresentHolder() {
        Latches latches = new Latches();
        Key key = Key.of("k");
        List<String> woken = new ArrayList<>();
        assertThat(latches.take(key, 1, 0)).isTrue();
        latches.blocker(key, 2).await(() -> woken.add("first program"));
        latches.blocker(key, 0).await(() -> woken.add("first command"));
        latches.blocker(key, 3).await(() -> woken.add("second program"));
        latches.blocker(key, 0).await(() -> woken.add("second command"));

        latches.release(key, 1);

        assertThat(woken).containsExactly("first command", "second command", "first program", "second program");
    }
}
