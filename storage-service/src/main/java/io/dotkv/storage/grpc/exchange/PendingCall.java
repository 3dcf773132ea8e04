package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.UnaryReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call of the data path without an answer yet. Whoever takes it out of {@link PendingCalls} ends it, and so it ends
 * exactly once.
 */
public abstract sealed class PendingCall {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);

    private final long deadlineNanos;
    private final TraceContext trace;
    private long id;
    private long preparedNanos;
    private @Nullable Call message;
    /**
     * Whether it was given to the stream, so that the peer may get it. Written before the sender looks whether the call
     * is still pending; read after the call was taken out: one of both sees the other.
     */
    private volatile boolean handedOver;

    private PendingCall(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
        this.trace = Span.current().context();
    }

    private PendingCall(PendingCall former, boolean handedOver) {
        deadlineNanos = former.deadlineNanos;
        trace = former.trace;
        this.handedOver = handedOver;
    }

    private PendingCall(PendingCall former) {
        this(former, former.handedOver);
    }

    public static Single<Requests.Read, Row> read(Requests.Read request) {
        return new Single<>(Single.READ, request, request.deadlineNanos());
    }

    public static Single<Requests.Apply, Confirmation> apply(Requests.Apply request) {
        return new Single<>(Single.APPLY, request, request.deadlineNanos());
    }

    public static Single<PaxosCall, PaxosReply> paxos(PaxosCall request) {
        return new Single<>(Single.PAXOS, request, request.deadlineNanos());
    }

    final long deadlineNanos() {
        return deadlineNanos;
    }

    final long id() {
        return id;
    }

    /** Only before the call is visible to other threads. */
    final void numbered(long newId) {
        id = newId;
    }

    /** Makes the message that carries the call, once the call has its id. */
    final void prepare(long nowNanos) {
        Call.Builder call =
                Call.newBuilder().setId(id).setTraceparent(trace.traceparent()).setTracestate(trace.tracestate());
        message = encode(call, nowNanos).build();
        preparedNanos = nowNanos;
    }

    /** When the message was made, from which on its time runs. */
    final long preparedNanos() {
        return preparedNanos;
    }

    /** Whether the peer is to be told, now and not again, that nobody waits for the call any more. */
    boolean turnsGivenUp() {
        return false;
    }

    /** The bytes of the message. */
    final int size() {
        Call prepared = message;
        return prepared == null ? 0 : prepared.getSerializedSize();
    }

    /** Gives the message away to be sent; from now on the outcome is unknown until the answer comes. */
    final @Nullable Call handOver() {
        handedOver = true;
        Call prepared = message;
        message = null;
        return prepared;
    }

    /** Ends the call without an answer: refused when the peer surely never got it, unknown otherwise. */
    final void abandon(Refusal.Reason reason, String why) {
        if (handedOver) {
            unknown(why);
        } else {
            refuse(new Refusal(reason, 0, why + "; nothing was sent"));
        }
    }

    /** Takes an answer: the first of two, or the one that ends the call. */
    final void answered(Reply reply) throws MalformedException {
        switch (reply.getAnswerCase()) {
            case ASSIGNED -> assigned(reply);
            case REFUSAL -> refuse(StorageAnswerCodec.decode(reply.getRefusal()));
            case LOST -> unknown(reply.getLost().getDetail());
            case ROW, PAXOS, DURABLE, ANSWER_NOT_SET -> done(reply);
        }
    }

    /** Whether it may go over another stream instead: when the peer cannot have got it. */
    boolean mayMove() {
        return !handedOver;
    }

    /** The same call for another stream, once it was taken out; null when it may not move any more. */
    @Nullable
    abstract PendingCall moved();

    abstract Call.Builder encode(Call.Builder call, long nowNanos);

    void assigned(Reply reply) throws MalformedException {}

    abstract void done(Reply reply) throws MalformedException;

    abstract void refuse(Refusal refusal);

    abstract void unknown(String why);

    private static void require(Reply.AnswerCase kind, Reply reply) throws MalformedException {
        if (reply.getAnswerCase() != kind) {
            throw new MalformedException("it is of the wrong kind, " + reply.getAnswerCase());
        }
    }

    /** A call with one answer, which may be done twice. */
    public static final class Single<Q, T> extends PendingCall {
        private static final Kind<Requests.Read, Row> READ = new Kind<>(
                (call, request, now) -> call.setRead(StorageRequestCodec.encode(request, now)),
                Reply.AnswerCase.ROW,
                reply -> AlgebraCodec.decode(reply.getRow()));
        private static final Kind<Requests.Apply, Confirmation> APPLY = new Kind<>(
                (call, request, now) -> call.setApply(StorageRequestCodec.encode(request, now)),
                Reply.AnswerCase.DURABLE,
                reply -> StorageAnswerCodec.decode(reply.getDurable()));

        private static final Kind<PaxosCall, PaxosReply> PAXOS = new Kind<>(
                (call, request, now) -> call.setPaxos(PaxosCodec.encode(request, now)),
                Reply.AnswerCase.PAXOS,
                reply -> PaxosCodec.decode(reply.getPaxos()));

        private final Kind<Q, T> kind;
        private final Q request;
        private final CompletableFuture<Outcome<T>> answer;

        /** What a call of this kind and its answer are in messages. */
        private record Kind<Q, T>(Encode<Q> encode, Reply.AnswerCase answer, UnaryReply.Decode<Reply, T> decode) {}

        private interface Encode<Q> {
            Call.Builder encode(Call.Builder call, Q request, long nowNanos);
        }

        private Single(Kind<Q, T> kind, Q request, long deadlineNanos) {
            super(deadlineNanos);
            this.kind = kind;
            this.request = request;
            answer = new CompletableFuture<>();
        }

        /** A call that may have reached the peer on another stream, whose answer is that of both. */
        private Single(Single<Q, T> former) {
            super(former);
            kind = former.kind;
            request = former.request;
            answer = former.answer;
        }

        public CompletionStage<Outcome<T>> answer() {
            return answer;
        }

        @Override
        boolean mayMove() {
            // The refusal of a second copy would hide that the first was proposed.
            return super.mayMove() || !(request instanceof PaxosCall call && call.step() instanceof PaxosCall.Propose);
        }

        @Override
        @Nullable
        PendingCall moved() {
            return mayMove() ? new Single<>(this) : null;
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return kind.encode.encode(call, request, nowNanos);
        }

        @Override
        void done(Reply reply) throws MalformedException {
            require(kind.answer, reply);
            answer.complete(Outcome.done(kind.decode.decode(reply)));
        }

        @Override
        void refuse(Refusal refusal) {
            answer.complete(Outcome.refused(refusal));
        }

        @Override
        void unknown(String why) {
            answer.complete(Outcome.unknown(why));
        }
    }

    /** A mutation; the lock keeps the listener from hearing of an end and an assignment out of order or at once. */
    public static final class OfMutate extends PendingCall {
        private final Requests.Mutate request;
        private final MutationListener listener;
        private boolean assigned;
        private boolean ended;
        /** Of the scheduler. */
        private boolean toldGivenUp;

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
            require(Reply.AnswerCase.DURABLE, reply);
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

        /** A listener that throws must not end the stream, which is not its own. */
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
