package io.dotkv.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.BatchCall;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchOutboxTest {
    private final SimulatedTime time = new SimulatedTime(1);
    private final BatchOutbox outbox = new BatchOutbox(time, time);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStorageIsDesertedWhileItsNodeInAnotherProcessTakesNoWork(boolean isRemote) {
        var _ = outbox.take(new BatchCall.Take(isRemote, 0));
        time.runFor(TimeUnit.SECONDS.toNanos(2));
        assertThat(outbox.isDeserted()).isEqualTo(isRemote);

        var _ = outbox.take(new BatchCall.Take(isRemote, 0));
        assertThat(outbox.isDeserted()).isFalse();
    }
}
