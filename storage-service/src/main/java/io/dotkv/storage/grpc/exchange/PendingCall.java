package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call on a stream that has no answer yet. Only the thread that takes the call out of {@link PendingCalls} ends it,
 * so it ends exactly once.
 */
public abstract sealed class PendingCall permits SingleCall, PendingCall.OfMutate {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);

    private final long deadlineNanos;
    private final TraceContext trace;
    /** Whether the call was sent on another stream before. */
    private final boolean isRepeat;

    private long id;
    private long preparedNanos;
    private long stampedNanos;
    private int size;
    private @Nullable Call message;
    private @Nullable PackedRecord packed;
    /**
     * Whether the call was given to the stream, so that the peer may get it. The sender sets this flag before it checks
     * that the call is still pending. A thread that ends the call reads the flag after it has taken the call out. So
     * either the sender skips the call, or the ending thread sees the flag.
     */
    private volatile boolean handedOver;

    PendingCall(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
        this.trace = Span.current().context();
        this.isRepeat = false;
    }

    private PendingCall(PendingCall former, boolean handedOver) {
        deadlineNanos = former.deadlineNanos;
        trace = former.trace;
        this.isRepeat = handedOver;
        this.handedOver = handedOver;
    }

    PendingCall(PendingCall former) {
        this(former, former.handedOver);
    }

    public static SingleCall<?, Row> read(Requests.Read request) {
        return new SingleCall<>(CallForm.READ, request, request.deadlineNanos());
    }

    public static SingleCall<?, Confirmation> apply(Requests.Apply request) {
        return new SingleCall<>(CallForm.APPLY, request, request.deadlineNanos());
    }

    public static SingleCall<?, Confirmation> applyAll(Requests.ApplyAll request) {
        return new SingleCall<>(CallForm.APPLY_ALL, request, request.deadlineNanos());
    }

    public static SingleCall<?, PaxosReply> paxos(PaxosCall request) {
        return new SingleCall<>(CallForm.PAXOS, request, request.deadlineNanos());
    }

    public static SingleCall<?, List<Execution>> execute(Requests.Execute request) {
        return new SingleCall<>(CallForm.EXECUTE, request, request.deadlineNanos());
    }

    public static <R> SingleCall<?, R> home(HomeCall<R> request) {
        return new SingleCall<>(CallForm.<R>home(), request, request.deadlineNanos());
    }

    static <R> SingleCall<?, R> batch(BatchCall<R> request) {
        return new SingleCall<>(CallForm.<R>batch(), request, request.deadlineNanos());
    }

    final long deadlineNanos() {
        return deadlineNanos;
    }

    final long id() {
        return id;
    }

    /** Sets the id. Allowed only before the call is visible to other threads. */
    final void numbered(long newId) {
        id = newId;
    }

    /**
     * Encodes the call, once it has its id.
     *
     * @param mayPack whether the stream takes calls in the compact, packed encoding. A traced call is never packed,
     *     because that encoding has no room for a trace
     */
    final void prepare(long nowNanos, boolean mayPack) {
        preparedNanos = nowNanos;
        packed = mayPack && trace.traceparent().isEmpty() ? pack(nowNanos) : null;
        if (packed != null) {
            size = packed.sizeBytes();
            return;
        }
        Call.Builder call =
                Call.newBuilder().setId(id).setTraceparent(trace.traceparent()).setTracestate(trace.tracestate());
        message = encode(call, nowNanos).build();
        size = message.getSerializedSize();
    }

    /** When the call was encoded. Its timeout counts from then. */
    final long preparedNanos() {
        return preparedNanos;
    }

    /** Whether the peer is to be told now that nobody waits for the call any more. True at most once. */
    boolean turnsGivenUp() {
        return false;
    }

    /** Whether the call need not be kept, because it is a cancelled read, or was answered on another stream. */
    boolean isUnwanted() {
        return false;
    }

    /** Whether the call is about batches. Only while it is encoded and not yet sent. */
    final boolean isAboutBatches() {
        return message != null && message.hasBatch();
    }

    final int size() {
        return size;
    }

    /** Notes that the call is about to be sent. From now on its outcome is unknown until the answer comes. */
    final void handOver(long stampNanos) {
        stampedNanos = stampNanos;
        handedOver = true;
    }

    /**
     * Whether a refusal says that the call was later than its whole round trip allows. A tenth is left for the rates of
     * the clocks.
     */
    final boolean disproves(Refusal refusal, long nowNanos) {
        if (!handedOver || wasGivenUp()) {
            return false;
        }
        long atMostNanos = (nowNanos - stampedNanos) / 10 * 11;
        return refusal.reason() == Refusal.Reason.UNREACHABLE
                ? atMostNanos < Requests.Execute.LATE_NANOS
                : refusal.reason() == Refusal.Reason.EXPIRED
                        && atMostNanos + TransitTime.STEP_NANOS < deadlineNanos - preparedNanos;
    }

    boolean wasGivenUp() {
        return false;
    }

    /** Whether the call asks for a proposal of strict keys. */
    boolean isProposal() {
        return false;
    }

    final boolean isHandedOver() {
        return handedOver;
    }

    final boolean isFirstSentHere() {
        return handedOver && !isRepeat;
    }

    /** Moves the encoded call into the calls of a message, or into its packed records. */
    final void moveInto(ExchangeRequest.Builder batch, List<PackedRecord> records) {
        if (packed != null) {
            records.add(packed);
        } else if (message != null) {
            batch.addCalls(message);
        }
        packed = null;
        message = null;
    }

    /** Ends the call without an answer: refused when the peer surely never got it, unknown otherwise. */
    final void abandon(Refusal.Reason reason, String why) {
        if (handedOver) {
            unknown(why);
        } else {
            refuse(new Refusal(reason, 0, why + "; nothing was sent"));
        }
    }

    /** Takes a reply. It ends the call, unless it is the first reply to a mutation, which tells the assigned dots. */
    final void answered(Reply reply) throws MalformedException {
        switch (reply.getAnswerCase()) {
            case ASSIGNED -> assigned(reply);
            case REFUSAL -> refuse(StorageAnswerCodec.decode(reply.getRefusal()));
            case LOST -> unknown(reply.getLost().getDetail());
            case ROW, PAXOS, EXECUTED, HOME, BATCH, DURABLE, ANSWER_NOT_SET -> done(reply);
        }
    }

    /** Takes a packed row, which ends the call. */
    void answered(PackedRecord row) {
        malformed("it is of the wrong kind, a packed row");
    }

    /** Takes a packed confirmation, which ends the call. */
    void confirmed(Outcome<Confirmation> done) {
        malformed("it is of the wrong kind, a packed confirmation");
    }

    final void malformed(@Nullable String why) {
        unknown("the answer is malformed: " + why);
    }

    /** Whether the call may move to another stream, which is safe if the peer cannot have got it. */
    boolean mayMove() {
        return !handedOver;
    }

    /**
     * A copy of this call for another stream, after the call was taken out of {@link PendingCalls}; null if the call
     * may not move any more.
     */
    @Nullable
    abstract PendingCall moved();

    /**
     * A copy for another stream of a call that was sent, and stays pending. This call can still bring the result, but
     * only the copy can fail. Null if the call must not be done twice, has a copy already, or has failed.
     */
    @Nullable
    PendingCall repeated() {
        return null;
    }

    abstract Call.Builder encode(Call.Builder call, long nowNanos);

    /** The call in the compact encoding without protobuf; null if it has no such encoding. */
    @Nullable
    PackedRecord pack(long nowNanos) {
        return null;
    }

    void assigned(Reply reply) throws MalformedException {}

    abstract void done(Reply reply) throws MalformedException;

    abstract void refuse(Refusal refusal);

    abstract void unknown(String why);

    static void require(boolean isOfRightKind, Reply reply) throws MalformedException {
        if (!isOfRightKind) {
            throw new MalformedException("it is of the wrong kind, " + reply.getAnswerCase());
        }
    }

    /**
     * A mutation. Its lock makes sure that the listener hears first of the assigned dots and then of the end, and never
     * of both at once.
     */
    public static final class OfMutate extends PendingCall {
        private final Requests.Mutate request;
        private final MutationListener listener;
        private boolean assigned;
        private boolean ended;
        /** Whether {@link #turnsGivenUp} has returned true. Only the scheduler's thread writes this. */
        private volatile boolean toldGivenUp;

        public OfMutate(Requests.Mutate request, MutationListener listener) {
            super(request.deadlineNanos());
            this.request = request;
            this.listener = listener;
        }

        private OfMutate(OfMutate former) {
            super(former, false);
            request = former.request;
            listener = former.listener;
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return call.setMutate(StorageRequestCodec.encode(request, nowNanos));
        }

        @Override
        @Nullable
        PendingCall moved() {
            return mayMove() ? new OfMutate(this) : null;
        }

        @Override
        boolean turnsGivenUp() {
            boolean turns = !toldGivenUp && listener.isGivenUp();
            toldGivenUp |= turns;
            return turns;
        }

        @Override
        boolean wasGivenUp() {
            return toldGivenUp;
        }

        @Override
        synchronized void assigned(Reply reply) throws MalformedException {
            if (ended) {
                return;
            }
            if (assigned) {
                throw new MalformedException("a second dot was assigned");
            }
            StampedWrite assignment = StorageAnswerCodec.decode(reply.getAssigned(), request);
            assigned = true;
            tell(() -> listener.assigned(assignment));
        }

        @Override
        synchronized void done(Reply reply) throws MalformedException {
            require(reply.hasDurable(), reply);
            if (!assigned) {
                throw new MalformedException("it says durable, and no dot was assigned");
            }
            end(Outcome.done(StorageAnswerCodec.decode(reply.getDurable())));
        }

        @Override
        synchronized void refuse(Refusal refusal) {
            end(
                    assigned
                            ? Outcome.unknown("refused after a dot was assigned: " + refusal.detail())
                            : Outcome.refused(refusal));
        }

        @Override
        synchronized void unknown(String why) {
            end(Outcome.unknown(why));
        }

        private void end(Outcome<Confirmation> outcome) {
            if (!ended) {
                ended = true;
                tell(() -> listener.ended(outcome));
            }
        }

        /** A listener that throws must not end the stream, which other calls share. */
        private void tell(Runnable telling) {
            try {
                telling.run();
            } catch (RuntimeException e) {
                LOG.atError()
                        .addKeyValue("request_id", request.requestId())
                        .setCause(e)
                        .log("The listener of a mutation failed.");
            }
        }
    }
}
