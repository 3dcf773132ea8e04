package io.dotkv.replication.grpc;

import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.dotkv.wire.SerialTask;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operations of one batch, with limits on the number and the request bytes in flight. Operations end on any
 * thread and leave their result in a queue. A serial task owns all other state.
 */
final class BatchRun<Q extends Message, R, T> {
    private static final Logger LOG = LoggerFactory.getLogger(BatchRun.class);
    private static final long BYTES_IN_FLIGHT = 2 << 20;
    private static final Failure NO_ROOM = new Failure(
            Failure.Reason.OVERLOADED,
            "The batch was refused and nothing was done: this node holds too many bytes of batches. Retry later.");

    private final List<Q> requests;
    private final BiConsumer<Q, RpcAnswer<R>> operation;
    private final BatchResults<R, T> results;
    private final ByteBudget.Share room;
    private final RpcAnswer<T> answer;
    private final CompletableFuture<Boolean> call = new CompletableFuture<>();
    private final SerialTask task = new SerialTask(Runnable::run, this::work);
    private final Queue<Ending> ended = new ConcurrentLinkedQueue<>();
    private final Map<Integer, CompletionStage<?>> stages = new TreeMap<>();
    private int next;
    private int inFlight;
    private long bytesInFlight;

    /** Hands the result of an operation to the results. */
    private interface Delivery {
        void run() throws FailureException;
    }

    private record Ending(int index, Delivery delivery) {}

    BatchRun(
            List<Q> requests,
            BiConsumer<Q, RpcAnswer<R>> operation,
            BatchResults<R, T> results,
            ByteBudget.Share room,
            RpcAnswer<T> answer) {
        this.requests = requests;
        this.operation = operation;
        this.results = results;
        this.room = room;
        this.answer = answer;
    }

    void start() throws FailureException {
        // The requests stay in memory until the last one has ended, each with a result of at least 256 bytes.
        if (!room.grow(requests.stream()
                .mapToLong(request -> 256L + request.getSerializedSize())
                .sum())) {
            throw new FailureException(NO_ROOM);
        }
        answer.begun(call);
        var _ = call.whenComplete((done, cancelled) -> task.wake());
        task.wake();
    }

    private void work() {
        if (call.isDone()) {
            stages.values().forEach(stage -> stage.toCompletableFuture().cancel(false));
            stages.clear();
            room.release();
            return;
        }
        try {
            advance();
        } catch (FailureException failure) {
            fail(failure.status());
        } catch (RuntimeException defect) {
            LOG.error("A batch failed with an internal error.", defect);
            fail(StatusTable.of(Rpcs.INTERNAL_ERROR));
        }
    }

    private void advance() throws FailureException {
        collect();
        while (mayBegin()) {
            int index = next++;
            inFlight++;
            bytesInFlight += requests.get(index).getSerializedSize();
            operation.accept(requests.get(index), new Slot(index));
            collect();
        }
        if (inFlight == 0) {
            T response = results.answer();
            if (call.complete(true)) {
                answer.done(response);
            }
        }
    }

    private boolean mayBegin() {
        return next < requests.size()
                && inFlight < results.inFlight()
                && bytesInFlight < BYTES_IN_FLIGHT
                && !results.isFull()
                && !call.isDone();
    }

    private void collect() throws FailureException {
        for (Ending ending = ended.poll(); ending != null; ending = ended.poll()) {
            inFlight--;
            bytesInFlight -= requests.get(ending.index()).getSerializedSize();
            var _ = stages.remove(ending.index());
            ending.delivery().run();
        }
    }

    private void fail(Status status) {
        if (call.complete(false)) {
            answer.failed(status);
        }
    }

    /** Where the answer to one operation goes. */
    private final class Slot implements RpcAnswer<R> {
        private final int index;

        Slot(int index) {
            this.index = index;
        }

        @Override
        public void begun(CompletionStage<?> stage) {
            var _ = stages.put(index, stage);
        }

        @Override
        public void done(R response) {
            ended.add(new Ending(index, () -> results.done(index, response)));
            task.wake();
        }

        @Override
        public void failed(Status status) {
            ended.add(new Ending(index, () -> results.failed(index, status)));
            task.wake();
        }
    }
}
