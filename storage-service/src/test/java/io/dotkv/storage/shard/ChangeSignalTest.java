package io.dotkv.storage.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ChangeSignalTest {
    private final ChangeSignal signal = new ChangeSignal();

    @Test
    void aChangeReachesAllThatWaitAndNobodyWhoComesLater() {
        CompletableFuture<?> one = signal.next().toCompletableFuture();
        CompletableFuture<?> other = signal.next().toCompletableFuture();
        assertThat(one).isNotDone();
        signal.fire();
        assertThat(one).isDone();
        assertThat(other).isDone();
        assertThat(signal.next().toCompletableFuture()).isNotDone();
    }

    @Test
    void aReaderThatRacesWithAWriterSeesTheChangeOrIsSignalled() {
        try (ExecutorService writer = Executors.newSingleThreadExecutor()) {
            for (int round = 0; round < 2_000; round++) {
                AtomicBoolean changed = new AtomicBoolean();
                CompletableFuture<Void> written = CompletableFuture.runAsync(
                        () -> {
                            changed.set(true);
                            signal.fire();
                        },
                        writer);
                for (int spin = 0; spin < round; spin++) {
                    Thread.onSpinWait();
                }
                CompletableFuture<?> next = signal.next().toCompletableFuture();
                boolean wasSeen = changed.get();
                written.join();
                assertThat(wasSeen || next.isDone()).isTrue();
            }
        }
    }
}
