package io.dotkv.replication.grpc;

import com.google.protobuf.MessageLite;
import com.google.rpc.Code;
import com.google.rpc.Status;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.StatusTable;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.wire.PossibleAge;
import io.dotkv.wire.SerialTask;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One pipeline. Operations arrive on the stream's thread, and end on any thread.
 *
 * <p>Their answers wait in a queue. The stream's event loop writes all that are there at the end of its turn, while the
 * stream is ready. An operation is in flight until its answer has been handed to the stream, and for each that is, one
 * more is asked of the client. So the queue is bounded by the number in flight, and a client that does not read its
 * answers is not listened to. Its bytes are bounded by the room that all pipelines share: a value for which there is
 * none is not answered, but a failure in its place.
 *
 * <p>When its session ends, it takes no more operations, and answers those under way first. So its status holds for
 * exactly the operations without an answer.
 */
final class PipelineSession<Q extends MessageLite, R extends MessageLite> implements StreamObserver<Q> {

    /** A running operation is in memory as itself, and as a row or a message for other replicas. */
    private static final int COPIES = 2;

    private final PipelineProtocol<Q, R> protocol;
    private final Rpcs rpcs;
    private final RequestContext context;
    private final ServerCallStreamObserver<R> out;
    private final MemoryAccount requests;
    private final ByteBudget room;
    private final Queue<R> answers = new ConcurrentLinkedQueue<>();
    private final Set<Slot> running = ConcurrentHashMap.newKeySet();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final SerialTask writer;

    private long handedBytes;
    private int arrived;
    private volatile @Nullable Future<?> session;
    private volatile @Nullable Status denial;
    private volatile boolean halfClosed;
    private volatile boolean over;

    PipelineSession(Pipelines shared, PipelineProtocol<Q, R> protocol, RequestContext context, StreamObserver<R> out) {
        this.protocol = protocol;
        this.rpcs = shared.rpcs();
        this.context = context;
        this.requests = shared.requests();
        this.room = shared.room();
        this.writer = new SerialTask(shared.loop().get(), this::write);
        this.out = (ServerCallStreamObserver<R>) out;
    }

    PipelineSession<Q, R> begin() {
        out.disableAutoRequest();
        out.setOnReadyHandler(writer::wake);
        out.setOnCancelHandler(this::abandon);
        out.setOnCloseHandler(this::abandon);
        out.request(rpcs.settings().pipelineInFlight());
        session = rpcs.serve(context, Decoded.read(new Operation.Session(), never -> never), _ -> {}, this::stop);
        return this;
    }

    @Override
    public void onNext(Q request) {
        // Counted first, so that the stream does not end between the look at the denial and the answer.
        inFlight.incrementAndGet();
        if (denial != null) {
            leaveUnanswered();
            return;
        }
        PipelineProtocol.Envelope envelope = protocol.envelopeOf(request);
        long deadlineNanos = rpcs.clock().monotonicNanos() + timeoutNanos(envelope) - PossibleAge.nanos();
        Slot slot = new Slot(envelope.id());
        PipelineProtocol.Part<?, R> part = protocol.decode(request, deadlineNanos);
        if (part != null) {
            slot.keep(request.getSerializedSize());
            slot.serve(part, traceOf(envelope));
        } else {
            slot.failed(Status.newBuilder()
                    .setCode(Code.INVALID_ARGUMENT_VALUE)
                    .setMessage("Operation " + Long.toUnsignedString(envelope.id())
                            + " was refused and nothing was done: it names no operation that this node knows.")
                    .build());
        }
    }

    /** A longer field would be ignored, and is not held until then. */
    private static TraceContext traceOf(PipelineProtocol.Envelope request) {
        String parent = request.traceparent();
        String state = request.tracestate();
        return parent.isEmpty() || parent.length() > TraceContext.MAX_CHARS
                ? TraceContext.NONE
                : new TraceContext(parent, state.length() > TraceContext.MAX_CHARS ? "" : state);
    }

    @Override
    public void onError(Throwable gone) {
        abandon();
    }

    @Override
    public void onCompleted() {
        halfClosed = true;
        writer.wake();
    }

    private long timeoutNanos(PipelineProtocol.Envelope request) {
        long millis = Integer.toUnsignedLong(request.timeoutMillis());
        return millis == 0
                ? rpcs.settings().defaultDeadlineNanos()
                : Math.min(
                        TimeUnit.MILLISECONDS.toNanos(millis), rpcs.settings().maxDeadlineNanos());
    }

    private void stop(Status why) {
        denial = why;
        writer.wake();
    }

    private void leaveUnanswered() {
        inFlight.decrementAndGet();
        writer.wake();
    }

    /** Writes the answers that wait; the writer runs it. */
    private void write() {
        int written = 0;
        while (!over && out.isReady()) {
            // The transport has sent what it was handed before, all but a little.
            room.release(handedBytes);
            handedBytes = 0;
            R next = answers.poll();
            if (next == null) {
                break;
            }
            handedBytes = next.getSerializedSize();
            out.onNext(next);
            written++;
        }
        if (over) {
            forget();
            return;
        }
        if (written > 0) {
            inFlight.addAndGet(-written);
            out.request(written);
        }
        if ((halfClosed || denial != null) && inFlight.get() == 0) {
            end();
        }
    }

    private void end() {
        over = true;
        Status why = denial;
        if (why == null) {
            out.onCompleted();
        } else {
            out.onError(StatusProto.toStatusRuntimeException(why));
        }
    }

    private void forget() {
        room.release(handedBytes);
        handedBytes = 0;
        for (R unsent = answers.poll(); unsent != null; unsent = answers.poll()) {
            room.release(unsent.getSerializedSize());
        }
    }

    /** The stream is gone: what is not begun is not to be, the rest ends by itself, and nobody hears of it. */
    private void abandon() {
        over = true;
        cancel(session);
        running.forEach(Slot::cancel);
        writer.wake();
    }

    private static void cancel(@Nullable Future<?> operation) {
        if (operation != null) {
            operation.cancel(false);
        }
    }

    /** Where the answer to one operation goes. */
    private final class Slot {

        private final long id;
        private final int number = arrived++;
        private volatile @Nullable Future<?> operation;
        private volatile MemoryAccount.@Nullable Reservation kept;

        Slot(long id) {
            this.id = id;
        }

        void keep(long requestBytes) {
            if (requestBytes > ClientMemory.FREE_MESSAGE_BYTES) {
                MemoryAccount.Reservation reservation = requests.new Reservation();
                reservation.resize(COPIES * requestBytes);
                kept = reservation;
            }
        }

        private void release() {
            MemoryAccount.Reservation reservation = kept;
            if (reservation != null) {
                reservation.release();
            }
        }

        private void cancel() {
            PipelineSession.cancel(operation);
            release();
        }

        /** The first use of an identity hash is a call into the Java machine. */
        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        <T> void serve(PipelineProtocol.Part<T, R> part, TraceContext trace) {
            running.add(this);
            operation = rpcs.serve(
                    context.part(part.name(), trace),
                    part.decoded(),
                    answer -> done(part.response().apply(answer)),
                    this::failed);
            if (over) {
                cancel();
            }
        }

        private void done(R whole) {
            if (room.tryTakeAnswer(whole.getSerializedSize())) {
                answer(whole);
            } else {
                rpcs.unsent().accept(FailureMessages.TOO_MANY_ANSWERS);
                failed(StatusTable.of(new Result.NotApplied<>(FailureMessages.TOO_MANY_ANSWERS)));
            }
        }

        void failed(Status status) {
            if (status.getCode() == Code.UNAUTHENTICATED_VALUE) {
                // The session is about to end for the same reason.
                running.remove(this);
                release();
                stop(status);
                leaveUnanswered();
                return;
            }
            R failure = protocol.failure(id, status);
            room.add(failure.getSerializedSize());
            answer(failure);
        }

        /** Queues an answer that has room. */
        private void answer(R response) {
            running.remove(this);
            release();
            answers.add(response);
            writer.wake();
        }
    }
}
