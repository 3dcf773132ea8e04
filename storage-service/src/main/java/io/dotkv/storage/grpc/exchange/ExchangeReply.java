package io.dotkv.storage.grpc.exchange;

import com.google.common.collect.Iterables;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.trace.Span;
import io.dotkv.proto.storage.v1.CallBatchResponse;
import io.dotkv.proto.storage.v1.CallHomeResponse;
import io.dotkv.proto.storage.v1.Lost;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.packed.HeldValues;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts the outcome of one call on a stream to the replies that are sent for it. */
final class ExchangeReply {
    private static final Logger LOG = LoggerFactory.getLogger(ExchangeReply.class);

    private final ExchangeHandler stream;
    private final long id;
    private final int sizeOfCall;
    private final Span span;

    ExchangeReply(ExchangeHandler stream, long id, int sizeOfCall, Span span) {
        this.stream = stream;
        this.id = id;
        this.sizeOfCall = sizeOfCall;
        this.span = span;
    }

    void ofRead(@Nullable Outcome<Row> outcome, @Nullable Throwable failure) {
        answer(outcome, failure, ExchangeReply::row);
    }

    void ofApply(@Nullable Outcome<Confirmation> outcome, @Nullable Throwable failure) {
        answer(outcome, failure, ExchangeReply::durable);
    }

    void ofPackedRead(HeldValues held, @Nullable Outcome<Row> outcome, @Nullable Throwable failure) {
        answer(
                outcome,
                failure,
                (reply, row) -> reply.row(row, new QueuedReply.OfRow(PackedCodec.encode(id, row, held))));
    }

    void ofPackedApply(@Nullable Outcome<Confirmation> outcome, @Nullable Throwable failure) {
        answer(outcome, failure, ExchangeReply::confirmed);
    }

    void ofPaxos(@Nullable Outcome<PaxosReply> outcome, @Nullable Throwable failure) {
        answer(
                outcome,
                failure,
                (reply, step) ->
                        reply.orLost(reply().setPaxos(PaxosCodec.encode(step)).build()));
    }

    void ofHome(@Nullable Outcome<CallHomeResponse.Builder> outcome, @Nullable Throwable failure) {
        answer(
                outcome,
                failure,
                (reply, done) -> reply.orLost(reply().setHome(done).build()));
    }

    /** Such an answer needs no room: it shares its bytes with the storage, and losing it would cost a recovery. */
    void ofBatch(@Nullable Outcome<CallBatchResponse.Builder> outcome, @Nullable Throwable failure) {
        answer(outcome, failure, (_, done) -> {
            Reply reply = reply().setBatch(done).build();
            if (reply.getSerializedSize() <= stream.maxReplyBytes()) {
                last(reply);
            } else {
                lost("the answer has " + reply.getSerializedSize() + " bytes, which is too much for a message");
            }
        });
    }

    void ofExecute(
            List<? extends KeyRequest> known, @Nullable Outcome<List<Execution>> outcome, @Nullable Throwable failure) {
        answer(
                outcome,
                failure,
                (reply, done) -> reply.orLost(
                        reply().setExecuted(CommandCodec.encode(done, known)).build()));
    }

    /** A write cannot run again, so its reply stays if the caller has reserved it. Those reservations are bounded. */
    void ofCommands(Requests.Execute call, @Nullable Outcome<List<Execution>> outcome, @Nullable Throwable failure) {
        answer(outcome, failure, (_, done) -> {
            Reply reply = reply().setExecuted(CommandCodec.encode(done, call.requests()))
                    .build();
            if (call.maxReplyBytes() != Long.MAX_VALUE
                    && Iterables.any(done, Execution::hasWritten)
                    && reply.getSerializedSize() <= stream.maxReplyBytes()) {
                last(reply);
            } else {
                orLost(reply);
            }
        });
    }

    private <T> void answer(
            @Nullable Outcome<T> outcome, @Nullable Throwable failure, BiConsumer<ExchangeReply, T> done) {
        switch (outcome) {
            case Outcome.Done<T>(T value) -> done.accept(this, value);
            case Outcome.Refused<T>(Refusal refusal) -> refused(refusal);
            case Outcome.Unknown<T>(String reason) -> lost(reason);
            case null -> failed(failure);
        }
    }

    private void orLost(Reply reply) {
        if (reply.getSerializedSize() <= stream.maxReplyBytes() && stream.hasRoomFor(reply.getSerializedSize())) {
            last(reply);
        } else {
            lost("too many response bytes are queued for the caller");
        }
    }

    /** @param onEnd runs before the last answer */
    OfMutation ofMutation(Requests.Mutate request, Runnable onEnd) {
        return new OfMutation(request, onEnd);
    }

    void malformed(MalformedException e) {
        refused(new Refusal(Refusal.Reason.NOT_UNDERSTOOD, 0, String.valueOf(e.getMessage())));
    }

    /** Refuses a call that came too late to be begun. The caller may ask another storage. */
    void late(long lateNanos) {
        refused(new Refusal(
                Refusal.Reason.UNREACHABLE,
                0,
                "the call arrived " + lateNanos / 1_000_000 + " ms late and was not started"));
    }

    void failed(@Nullable Throwable failure) {
        LOG.error("The storage failed to answer a call; its outcome is unknown.", failure);
        lost("the storage failed to answer: " + failure);
    }

    private void row(Row row) {
        row(
                row,
                new QueuedReply.OfMessage(
                        reply().setRow(AlgebraCodec.encode(row)).build()));
    }

    private void row(Row row, QueuedReply reply) {
        int size = reply.sizeBytes();
        if (size > stream.maxReplyBytes()) {
            refused(new Refusal(
                    Refusal.Reason.TOO_MANY_SIBLINGS,
                    0,
                    "the key's " + row.leaves().size() + " values have " + size + " bytes, and a message at most "
                            + stream.maxReplyBytes()));
        } else if (stream.hasRoomFor(size)) {
            last(reply);
        } else {
            refused(new Refusal(Refusal.Reason.OVERLOADED, 0, "too many response bytes are queued for the caller"));
        }
    }

    private void durable(Confirmation confirmation) {
        last(reply().setDurable(StorageAnswerCodec.encode(confirmation)).build());
    }

    private void confirmed(Confirmation confirmation) {
        last(new QueuedReply.OfConfirmation(id, confirmation));
    }

    private void refused(Refusal refusal) {
        span.fail(refusal.reason().name());
        last(reply().setRefusal(StorageAnswerCodec.encode(refusal)).build());
    }

    private void lost(String why) {
        span.fail("UNKNOWN");
        last(reply().setLost(Lost.newBuilder().setDetail(why)).build());
    }

    private Reply.Builder reply() {
        return Reply.newBuilder().setId(id);
    }

    private void last(Reply reply) {
        last(new QueuedReply.OfMessage(reply));
    }

    private void last(QueuedReply reply) {
        span.end();
        stream.lastReply(reply, sizeOfCall);
    }

    /** Sends the two answers of a mutation: first the write with its dots, and then the outcome. */
    final class OfMutation implements MutationListener {
        private final Requests.Mutate request;
        private final Runnable onEnd;
        private volatile boolean givenUp;
        private boolean refusedAsReused;

        OfMutation(Requests.Mutate request, Runnable onEnd) {
            this.request = request;
            this.onEnd = onEnd;
        }

        void giveUp() {
            givenUp = true;
        }

        @Override
        public boolean isGivenUp() {
            return givenUp;
        }

        @Override
        public void assigned(StampedWrite assignment) {
            refusedAsReused = DurableMutation.isOfAnotherValue(assignment, request);
            if (!refusedAsReused) {
                stream.reply(new QueuedReply.OfMessage(reply().setAssigned(
                                StorageAnswerCodec.encode(assignment, request.mutation() instanceof Mutation.Typed))
                        .build()));
            }
        }

        @Override
        public void ended(Outcome<Confirmation> outcome) {
            onEnd.run();
            if (refusedAsReused) {
                refused(DurableMutation.reusedRequestId(request));
                return;
            }
            ofApply(outcome, null);
        }
    }
}
