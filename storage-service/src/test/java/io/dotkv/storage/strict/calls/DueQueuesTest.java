package io.dotkv.storage.strict.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class DueQueuesTest {
    private static final Key BUSY = Key.of("busy");
    private static final Key RARE = Key.of("rare");

    @Test
    void aQueueThatFillsEveryAnswerDoesNotKeepTheNextWaiting() {
        List<DueQueues.Source> sources =
                List.of((into, limit) -> into.addAll(Collections.nCopies(limit, BUSY)), (into, _) -> into.add(RARE));
        DueQueues queues = new DueQueues();
        assertThat(queues.take(sources, 2)).containsExactly(BUSY, BUSY);
        assertThat(queues.take(sources, 2)).containsExactly(RARE, BUSY);
    }
}
