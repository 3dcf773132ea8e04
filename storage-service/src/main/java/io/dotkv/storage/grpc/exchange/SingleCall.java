package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.storage.grpc.packed.PackedRecord;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A call with one answer, which may be done twice. */
public abstract sealed class SingleCall<T> extends PendingCall {
    private final CompletableFuture<Outcome<T>> answer;

    private SingleCall(long deadlineNanos) {
        super(deadlineNanos);
        answer = new CompletableFuture<>();
    }

    /** A call that may have reached the peer on another stream, whose answer is that of both. */
    private SingleCall(SingleCall<T> former) {
        super(former);
        answer = former.answer;
    }

    public final CompletionStage<Outcome<T>> answer() {
        return answer;
    }

    final void end(Outcome<T> outcome) {
        answer.complete(outcome);
    }

    @Override
    boolean mayMove() {
        return true;
    }

    @Override
    final void refuse(Refusal refusal) {
        end(Outcome.refused(refusal));
    }

    @Override
    final void unknown(String why) {
        end(Outcome.unknown(why));
    }

    static final class OfRead extends SingleCall<Row> {
        private final Requests.Read request;

        OfRead(Requests.Read request) {
            super(request.deadlineNanos());
            this.request = request;
        }

        private OfRead(OfRead former) {
            super(former);
            request = former.request;
        }

        @Override
        PendingCall moved() {
            return new OfRead(this);
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return call.setRead(StorageRequestCodec.encode(request, nowNanos));
        }

        @Override
        PackedRecord pack(long nowNanos) {
            return PackedCodec.encode(id(), request, nowNanos);
        }

        @Override
        void done(Reply reply) throws MalformedException {
            require(Reply.AnswerCase.ROW, reply);
            end(Outcome.done(AlgebraCodec.decode(reply.getRow())));
        }

        @Override
        void answered(PackedRecord row) {
            try {
                end(Outcome.done(PackedCodec.decodeRow(row, request)));
            } catch (MalformedException e) {
                malformed(e.getMessage());
            }
        }
    }

    static final class OfApply extends SingleCall<Confirmation> {
        private final Requests.Apply request;

        OfApply(Requests.Apply request) {
            super(request.deadlineNanos());
            this.request = request;
        }

        private OfApply(OfApply former) {
            super(former);
            request = former.request;
        }

        @Override
        PendingCall moved() {
            return new OfApply(this);
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return call.setApply(StorageRequestCodec.encode(request, nowNanos));
        }

        @Override
        @Nullable
        PackedRecord pack(long nowNanos) {
            return request.delta().parts().isEmpty() ? PackedCodec.encode(id(), request, nowNanos) : null;
        }

        @Override
        void done(Reply reply) throws MalformedException {
            require(Reply.AnswerCase.DURABLE, reply);
            end(Outcome.done(StorageAnswerCodec.decode(reply.getDurable())));
        }

        @Override
        void confirmed(Outcome<Confirmation> done) {
            end(done);
        }
    }

    static final class OfExecute extends SingleCall<List<Execution>> {

        private final Requests.Execute request;

        OfExecute(Requests.Execute request) {
            super(request.deadlineNanos());
            this.request = request;
        }

        private OfExecute(OfExecute former) {
            super(former);
            request = former.request;
        }

        @Override
        boolean mayMove() {
            return !isHandedOver();
        }

        @Override
        @Nullable
        PendingCall moved() {
            return mayMove() ? new OfExecute(this) : null;
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return call.setExecute(CommandCodec.encode(request, nowNanos));
        }

        @Override
        void done(Reply reply) throws MalformedException {
            require(Reply.AnswerCase.EXECUTED, reply);
            end(Outcome.done(CommandCodec.decode(reply.getExecuted(), request)));
        }
    }

    static final class OfPaxos extends SingleCall<PaxosReply> {
        private final PaxosCall request;

        OfPaxos(PaxosCall request) {
            super(request.deadlineNanos());
            this.request = request;
        }

        private OfPaxos(OfPaxos former) {
            super(former);
            request = former.request;
        }

        @Override
        boolean mayMove() {
            // The refusal of a second copy would hide that the first was proposed.
            return !isHandedOver() || !(request.step() instanceof PaxosCall.Propose);
        }

        @Override
        @Nullable
        PendingCall moved() {
            return mayMove() ? new OfPaxos(this) : null;
        }

        @Override
        Call.Builder encode(Call.Builder call, long nowNanos) {
            return call.setPaxos(PaxosCodec.encode(request, nowNanos));
        }

        @Override
        void done(Reply reply) throws MalformedException {
            require(Reply.AnswerCase.PAXOS, reply);
            end(Outcome.done(PaxosCodec.decode(reply.getPaxos())));
        }
    }
}
