package io.dotkv.replication.grpc.stream;

import com.google.protobuf.MessageLite;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.AnswerSpace;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The answers of one call, each sent when the client has taken the one before. After the end of the call its space
 * stays held, until the transport has sent or dropped the last answer.
 *
 * <p>Any thread. It is made while the handler of the call runs.
 */
public final class AnswerStream<T> {
    private final ServerCallStreamObserver<T> out;
    private final StreamBudget.Share space;
    private final Scheduler scheduler;
    private final Consumer<Failure> unsent;
    private final CompletableFuture<Boolean> over = new CompletableFuture<>();
    private volatile CompletableFuture<Boolean> taken = CompletableFuture.completedFuture(true);
    private boolean isOver;

    /** @param unsent is told why the stream gives up */
    public AnswerStream(StreamObserver<T> call, StreamBudget budget, Consumer<Failure> unsent) {
        this.unsent = unsent;
        this.out = (ServerCallStreamObserver<T>) call;
        this.space = budget.new Share();
        this.scheduler = budget.scheduler();
        out.setOnReadyHandler(this::wake);
        out.setOnCancelHandler(this::gone);
        out.setOnCloseHandler(this::gone);
    }

    /** To be reserved before an answer is sent, and released when that is taken. */
    public AnswerSpace space() {
        return space;
    }

    /** Has the transport keep one answer at most, instead of 32 KiB. While the handler of the call runs. */
    public void keepOneAnswer() {
        out.setOnReadyThreshold(1);
    }

    /** Whether the client has taken what was sent. */
    public boolean isReady() {
        return out.isReady();
    }

    /** Completes when no more can be sent. */
    public CompletionStage<?> over() {
        return over;
    }

    /** Completes with true when the next answer can be sent, and with false when the stream is over. */
    public CompletionStage<Boolean> send(T answer) {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        synchronized (this) {
            if (isOver) {
                return CompletableFuture.completedFuture(false);
            }
            out.onNext(answer);
            taken = next;
        }
        wake();
        return next;
    }

    /** The same, and the stream fails unless the client takes the answer in time. */
    public CompletionStage<Boolean> send(T answer, long patienceNanos, Failure unread) {
        space.sending(answer instanceof MessageLite message ? message.getSerializedSize() : 0);
        CompletableFuture<Boolean> next = send(answer).toCompletableFuture();
        if (!next.isDone()) {
            Scheduler.Cancellable patience = scheduler.schedule(() -> giveUp(unread), patienceNanos);
            var _ = next.thenRun(patience::cancel);
        }
        return next.thenApply(isTaken -> {
            if (isTaken) {
                space.sending(0);
            }
            return isTaken;
        });
    }

    /** Sends the last answer. */
    public void finish(T last) {
        end(() -> {
            out.onNext(last);
            out.onCompleted();
        });
    }

    /** Ends the stream for a reason of its own. */
    public void giveUp(Failure failure) {
        end(() -> {
            unsent.accept(failure);
            out.onError(StatusProto.toStatusRuntimeException(StatusTable.of(new Result.NotApplied<>(failure))));
        });
    }

    public void fail(com.google.rpc.Status status) {
        end(() -> out.onError(StatusProto.toStatusRuntimeException(status)));
    }

    private void wake() {
        CompletableFuture<Boolean> last = taken;
        if (out.isReady()) {
            last.complete(true);
        }
    }

    private void gone() {
        end(() -> {});
        space.close();
    }

    private void end(Runnable tell) {
        synchronized (this) {
            if (isOver) {
                return;
            }
            isOver = true;
            tell.run();
        }
        over.complete(true);
        taken.complete(false);
    }
}
