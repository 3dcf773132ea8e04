package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.WriteId;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica has missed many writes, each key several times, and gets them from the log. */
final class LongCatchUpTest {
    private static final Step STEP = new Step(new Place(List.of(), DataType.COUNTER), new TypeChange.Increase(1));
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWorkForAWriteDoesNotGrowWithTheirNumber(boolean areIncrements) {
        assertThat(allocatedForEach(24_000, areIncrements)).isLessThan(2 * allocatedForEach(3_000, areIncrements));
    }

    private static long allocatedForEach(int writes, boolean areIncrements) {
        Peer ahead = new Peer(1, 2, writes).batching(ReplicaSettings.PULL_BYTES);
        Peer away = new Peer(2, 2, writes);
        SplittableRandom random = new SplittableRandom(1);
        for (int write = 0; write < writes; write++) {
            Key key = Key.of("k" + random.nextInt(writes / 2));
            WriteId name = new WriteId(1, write);
            var _ = areIncrements
                    ? ahead.update(key, STEP, name)
                    : ahead.mutate(key, write % 10 == 0 ? null : Bytes.utf8("v"), Optional.empty(), name);
        }
        List<PullMessage> answer = ahead.answer(away.asking());

        long before = THREADS.getCurrentThreadAllocatedBytes();
        answer.subList(0, answer.size() - 1).forEach(away::absorb);
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

        assertThat(away.asking().complete())
                .as("the events whose write ids have come")
                .isEqualTo(ahead.clock());
        for (int key = 0; key < writes / 2; key++) {
            assertThat(away.row("k" + key)).isEqualTo(ahead.row("k" + key));
        }

        return allocated / writes;
    }
}
