package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.BatchId;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.grpc.exchange.ExchangeRoutes;
import io.dotkv.storage.grpc.exchange.ExchangeSettings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The bounds of the streams hold up no batch. */
class BatchStreamTest {
    private static final ExchangeSettings SMALL =
            ExchangeSettings.defaults().with(new ExchangeSettings.InFlight(100, 1_000));
    private static final Outcome<BatchCall.Ack> ACK = Outcome.done(new BatchCall.Ack(0, List.of()));

    /** Holds the last batch, and lets a take wait. */
    private static final class Holding extends ScriptedStorage {
        final CompletableFuture<Outcome<BatchCall.Work>> work = new CompletableFuture<>();
        private volatile @Nullable CommandBatch held;

        @Override
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            return switch (call) {
                case BatchCall.Replicate it -> {
                    held = it.batch();
                    yield it.answeredBy(CompletableFuture.completedFuture(ACK));
                }
                case BatchCall.Fetch it ->
                    it.answeredBy(CompletableFuture.completedFuture(Outcome.done(Optional.ofNullable(held))));
                case BatchCall.Take it -> it.answeredBy(work);
                case StorageCall<R> other -> super.call(other);
            };
        }
    }

    private final Holding storage = new Holding();
    private final Queue<Runnable> unsent = new ArrayDeque<>();

    @AutoClose
    private final InProcess both = new InProcess(SMALL, unsent::add);

    @AutoClose
    private final RemoteStorage remote = new RemoteStorage(
            "peer",
            new ExchangeRoutes(
                    List.of(new ExchangeRoutes.Route(both.channel, both.ports())), () -> new Partitioning(1), true),
            SMALL,
            new ByteBudget(0));

    @BeforeEach
    void connect() {
        both.startServer(InProcess.service(storage, both.ports(), SMALL));
        both.time.runUntil(remote::isReachable, 5 * SECOND);
    }

    private void send() {
        while (!unsent.isEmpty()) {
            unsent.remove().run();
        }
    }

    private static CommandBatch batch(int writes, int valueBytes) {
        PackedWrites.Write write = new PackedWrites.Write(Messages.put(1, "v".repeat(valueBytes)), "");
        return new CommandBatch(
                new BatchId(new Actor(1, 1), 1),
                ImmutableSortedMap.of(new PartitionId(0), new Term(1, 1)),
                7,
                new PackedWrites(Collections.nCopies(writes, write)),
                List.of());
    }

    private CompletableFuture<Outcome<BatchCall.Ack>> replicate(CommandBatch batch) {
        return remote.call(new BatchCall.Replicate(7, batch, List.of(), List.of(), false, both.in(SECOND)))
                .toCompletableFuture();
    }

    @Test
    void batchesPassWhileWaitingCallsHaveStoppedTheOtherStream() {
        remote.call(new Requests.Apply(7, Messages.put(1, "v".repeat(2_000)), "", both.in(SECOND)));
        send();
        remote.call(Messages.read(both.in(SECOND)));
        var ack = replicate(batch(1, 1));
        send();

        assertThat(storage.reads).isEmpty();
        assertThat(ack).isCompletedWithValue(ACK);
    }

    @Test
    void oneLargeBatchAtATimeWaitsBesideSmallOnes() {
        for (int round = 0; round < 2; round++) {
            var acks = List.of(replicate(batch(1, 1)), replicate(batch(1, 5_000)), replicate(batch(1, 1)));
            var secondLarge = replicate(batch(1, 5_000));
            send();

            assertThat(acks).map(CompletableFuture::resultNow).containsOnly(ACK);
            assertThat(secondLarge.resultNow().trouble()).contains("too many bytes");
        }
    }

    @Test
    void aTakeWaitsWithoutHoldingUpOtherCallsAndItsLargeAnswerIsNotDropped() {
        var work = remote.call(new BatchCall.Take(true, both.in(5 * SECOND))).toCompletableFuture();
        var ack = replicate(batch(1, 1));
        while (storage.held == null) {
            unsent.remove().run();
        }
        assertThat(List.of(work, ack)).noneMatch(CompletableFuture::isDone);

        storage.work.complete(
                Outcome.done(new BatchCall.Work(List.of(batch(1, 5_000)), List.of(), 0, ImmutableSortedMap.of())));
        send();

        assertThat(ack).isCompletedWithValue(ACK);
        assertThat(work.resultNow()).isInstanceOf(Outcome.Done.class);
    }

    @Test
    void aBatchOf32MibCrossesASocketInBothDirections() throws IOException {
        CommandBatch large = batch(32, 1 << 20);
        try (Loopback real = new Loopback(storage)) {
            long deadline = System.nanoTime() + 60 * SECOND;
            var ack = real.remote.call(new BatchCall.Replicate(7, large, List.of(), List.of(), false, deadline));
            assertThat(ack.toCompletableFuture().join()).isEqualTo(ACK);

            var fetched = real.remote
                    .call(new BatchCall.Fetch(large.id(), deadline))
                    .toCompletableFuture()
                    .join();
            assertThat(fetched.map(batch -> batch.orElseThrow().encode().equals(large.encode())))
                    .isEqualTo(Outcome.done(true));
        }
    }
}
