package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.Status;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.replication.grpc.codec.FailureException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class BatchRunTest {
    private final ByteBudget room = new ByteBudget(1 << 20);
    private final List<CompletableFuture<PutResponse>> started = new ArrayList<>();
    private final List<CompletionStage<?>> calls = new ArrayList<>();
    private final List<PutManyResponse> answers = new ArrayList<>();

    @Test
    void resultsHaveTheOrderOfTheRequest() throws FailureException {
        start(3, 1);
        for (int index : new int[] {2, 0, 1}) {
            assertThat(answers).isEmpty();
            end(index, "c" + index);
        }

        assertThat(answers.getFirst().getResultsList())
                .extracting(result -> result.getPut().getContext())
                .containsExactly("c0", "c1", "c2");
        assertThat(room.tryTakeAnswer(2 << 20)).as("all room was given back").isTrue();
    }

    @Test
    void aCancelledBatchCancelsWhatIsInFlightAndBeginsNothingMore() throws FailureException {
        start(1000, 1);
        assertThat(started).hasSize(128);
        end(0, "");

        calls.getFirst().toCompletableFuture().cancel(false);

        assertThat(started)
                .hasSize(129)
                .filteredOn(CompletableFuture::isCancelled)
                .hasSize(128);
        assertThat(answers).isEmpty();
        assertThat(room.tryTakeAnswer(2 << 20)).as("all room was given back").isTrue();
    }

    @Test
    void largeRequestsAreLimitedByTheirBytes() throws FailureException {
        start(10, 1 << 20);

        assertThatThrownBy(() -> start(1, 1 << 20)).hasMessageContaining("nothing was done");
        assertThat(started).hasSize(2);
    }

    @Test
    void aFullAnswerStopsFurtherWritesAndReportsAllThatBegan() throws FailureException {
        start(1000, 1);
        for (int index = 0; index < started.size(); index++) {
            end(index, "c".repeat(16 << 10));
        }

        PutManyResponse answer = answers.getFirst();
        assertThat(answer.getSerializedSize()).isLessThan(4 << 20);
        assertThat(answer.getResultsList()).filteredOn(PutResult::hasPut).hasSameSizeAs(started);
        assertThat(Statuses.detail(answer.getResults(999).getFailure().getDetailsList(), WriteOutcome.class))
                .map(WriteOutcome::getOutcome)
                .contains(Outcome.NOT_APPLIED);
    }

    private void end(int index, String context) {
        started.get(index).complete(PutResponse.newBuilder().setContext(context).build());
    }

    private void start(int count, int valueBytes) throws FailureException {
        PutRequest put =
                PutRequest.newBuilder().setValue("v".repeat(valueBytes)).build();
        BiConsumer<PutRequest, RpcAnswer<PutResponse>> operation = (request, slot) -> {
            CompletableFuture<PutResponse> stage = new CompletableFuture<>();
            started.add(stage);
            slot.begun(stage);
            var _ = stage.thenAccept(slot::done);
        };
        List<PutRequest> puts = Collections.nCopies(count, put);
        new BatchRun<>(puts, operation, BatchWrites.ofPuts(count), room.new Share(), new Caller()).start();
    }

    private final class Caller implements RpcAnswer<PutManyResponse> {
        @Override
        public void begun(CompletionStage<?> call) {
            calls.add(call);
        }

        @Override
        public void done(PutManyResponse response) {
            answers.add(response);
        }

        @Override
        public void failed(Status status) {
            throw new AssertionError(status);
        }
    }
}
