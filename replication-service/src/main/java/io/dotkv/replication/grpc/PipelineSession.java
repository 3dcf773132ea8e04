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
import io.dotkv.wire.ReadGuesses;
import io.dotkv.wire.SerialTask;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * One pipeline. Operations arrive on the stream's thread, and end on any thread.
 *
 * <p>Their answers wait in a queue. The stream's event loop writes all that are there at the end of its turn, while the
 * stream is ready. An operation is in flight until its answer has been handed to the stream, and for each that is, one
 * more is asked of the client. So the queue is bounded by the number in flight, and a client that does not read its
 * answers is not listened to. Its bytes are bounded by the room that all pipelines share: a read for which there is
 * none is {@linkplain PostponedReads postponed}.
 *
 * <p>When its session ends, it takes no more operations, and answers those under way first. So its status holds for
 * exactly the operations without an answer.
 */
final class PipelineSession<Q extends MessageLite, R extends MessageLite> implements StreamObserver<Q> {

    /** A running operation is in memory as itself, and as a row or a message for other replicas. */
    private static final int COPIES = 2;

    /** What a postponed read holds beside its request. */
    private static final int SLOT_BYTES = 1024;

    private static final Status NO_ROOM = StatusTable.of(new Result.NotApplied<>(FailureMessages.TOO_MANY_ANSWERS));

    private final PipelineProtocol<Q, R> protocol;
    private final Rpcs rpcs;
    private final RequestContext context;
    private final ServerCallStreamObserver<R> out;
    private final MemoryAccount requests;
    private final ByteBudget room;
    private final ByteBudget waiting;
    private final Queue<R> answers = new ConcurrentLinkedQueue<>();
    private final Set<Slot> running = ConcurrentHashMap.newKeySet();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Executor loop;
    private final SerialTask writer;
    private final PostponedReads postponed;

    private final StallWatch stall;

    /** Its part of {@link #waiting}. */
    private final AtomicLong waitingBytes = new AtomicLong();

    /** Its part of {@link #room}, apart from the answer that the transport has. */
    private final AtomicLong queuedBytes = new AtomicLong();

    private long handedBytes;
    private int arrived;
    private volatile @Nullable Future<?> session;
    private volatile @Nullable Status denial;
    private volatile boolean halfClosed;
    private volatile boolean over;

    PipelineSession(
            Pipelines shared,
            PipelineProtocol<Q, R> protocol,
            RequestContext context,
            StreamObserver<R> out,
            Runnable disconnect) {
        this.protocol = protocol;
        this.rpcs = shared.rpcs();
        this.context = context;
        this.requests = shared.memory().requests();
        this.room = shared.room();
        this.waiting = shared.postponed();
        this.loop = shared.loop().get();
        this.writer = new SerialTask(loop, this::write);
        this.out = (ServerCallStreamObserver<R>) out;
        this.postponed = new PostponedReads(shared.memory().replies(), shared.timers(), this::hasReadAll);
        this.stall = new StallWatch(shared.timers(), this::isRoomAwaited, disconnect);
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
        Slot slot = new Slot(envelope.id(), deadlineNanos, request.getSerializedSize());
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

    /** Half of the room stays for the pipelines whose clients have read all their answers. */
    private boolean hasItsShare() {
        return room.heldBytes() > room.maxBytes() / 2 && !hasReadAll();
    }

    private boolean isRoomAwaited() {
        return room.heldBytes() > room.maxBytes() / 2 && waiting.heldBytes() > waitingBytes.get();
    }

    private boolean hasReadAll() {
        return answers.isEmpty() && out.isReady();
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
            stall.moved();
            R next = answers.poll();
            if (next == null) {
                break;
            }
            handedBytes = next.getSerializedSize();
            queuedBytes.addAndGet(-handedBytes);
            out.onNext(next);
            written++;
        }
        if (over) {
            forget();
            return;
        } else if (handedBytes + queuedBytes.get() > ByteBudget.SMALL_BYTES && !out.isReady()) {
            stall.blocked(handedBytes);
        }
        postponed.proceedIfRead();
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
        stall.moved();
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
    private final class Slot implements PostponedReads.Postponed {

        private final long id;
        private final long deadlineNanos;
        private final long sizeBytes;
        private final AtomicBoolean isCounted = new AtomicBoolean();
        private final int number = arrived++;
        private volatile @Nullable Future<?> operation;
        private volatile MemoryAccount.@Nullable Reservation kept;

        /** Null unless the operation is a read. */
        private @Nullable Runnable repeat;

        /** Why the operation last found no room. */
        private volatile @Nullable Status overload;

        Slot(long id, long deadlineNanos, long requestBytes) {
            this.sizeBytes = SLOT_BYTES + COPIES * requestBytes;
            this.id = id;
            this.deadlineNanos = deadlineNanos;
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
            if (overload != null) {
                postponed.remove(this);
                long counted = isCounted.getAndSet(false) ? sizeBytes : 0;
                waiting.release(counted);
                waitingBytes.addAndGet(-counted);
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
            repeat = part.decoded().tellsOutcome() ? null : () -> serve(part, trace);
            Future<?> begun = rpcs.serve(
                    context.part(part.name(), trace),
                    part.decoded(),
                    answer -> done(part.response().apply(answer)),
                    this::refused);
            operation = begun;
            if (begun.isDone()) {
                operation = null;
            }
            if (over) {
                cancel();
            }
        }

        private void done(R whole) {
            long bytes = whole.getSerializedSize();
            if (bytes > ByteBudget.SMALL_BYTES && overload == null && hasItsShare() && postpone(NO_ROOM)) {
                return;
            }
            if (room.tryTakeAnswer(bytes)) {
                answer(whole);
            } else if (!postpone(NO_ROOM)) {
                giveUp();
            }
        }

        private void refused(Status status) {
            if (!ReadGuesses.isOverload(status.getDetailsList()) || !postpone(status)) {
                failed(status);
            }
        }

        /**
         * False for a write, near the deadline, or if too many reads wait. The operation is forgotten, because it still
         * holds its result.
         */
        private boolean postpone(Status why) {
            operation = null;
            overload = why;
            return repeat != null
                    && (isCounted.get() || count())
                    && postponed.add(this, deadlineNanos - rpcs.clock().monotonicNanos());
        }

        private boolean count() {
            boolean hasRoom = waiting.tryTake(sizeBytes);
            waitingBytes.addAndGet(hasRoom ? sizeBytes : 0);
            isCounted.set(hasRoom);
            return hasRoom;
        }

        @Override
        public void runAgain() {
            loop.execute(Objects.requireNonNull(repeat));
        }

        @Override
        public void giveUp() {
            Status why = Objects.requireNonNull(overload);
            if (why.equals(NO_ROOM)) {
                rpcs.unsent().accept(FailureMessages.TOO_MANY_ANSWERS);
            }
            failed(why);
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
            queuedBytes.addAndGet(response.getSerializedSize());
            answers.add(response);
            release();
            writer.wake();
        }
    }
}
