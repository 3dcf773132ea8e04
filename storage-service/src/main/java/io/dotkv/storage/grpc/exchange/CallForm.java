package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.grpc.codec.BatchCallCodec;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.storage.grpc.packed.PackedRecord;
import io.dotkv.wire.AlgebraCodec;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How one kind of request and its answer are encoded on the gRPC stream that carries the calls to a storage.
 *
 * @param isRepeatable whether a request that the peer may have got can be sent again on another stream
 * @param packing null if this kind of request has no {@link Packing packed encoding}
 */
record CallForm<Q, T>(
        Encoder<Q> encoder,
        Predicate<Reply> isAnswer,
        Decoder<Reply, Q, T> decoder,
        Predicate<Q> isRepeatable,
        @Nullable Packing<Q, T> packing) {
    static final CallForm<Requests.Read, Row> READ = new CallForm<>(
            (call, read, now) -> call.setRead(StorageRequestCodec.encode(read, now)),
            Reply::hasRow,
            (reply, _) -> AlgebraCodec.decode(reply.getRow()),
            _ -> true,
            new Packing<>(PackedCodec::encode, PackedCodec::decodeRow, null));

    static final CallForm<Requests.Apply, Confirmation> APPLY = new CallForm<>(
            (call, apply, now) -> call.setApply(StorageRequestCodec.encode(apply, now)),
            Reply::hasDurable,
            (reply, _) -> StorageAnswerCodec.decode(reply.getDurable()),
            _ -> true,
            new Packing<>(CallForm::pack, null, done -> done));

    static final CallForm<Requests.ApplyAll, Confirmation> APPLY_ALL = new CallForm<>(
            (call, apply, now) -> call.setApplyAll(StorageRequestCodec.encode(apply, now)),
            Reply::hasDurable,
            (reply, _) -> StorageAnswerCodec.decode(reply.getDurable()),
            _ -> true,
            null);

    static final CallForm<Requests.Execute, List<Execution>> EXECUTE = new CallForm<>(
            (call, execute, now) -> call.setExecute(CommandCodec.encode(execute, now)),
            Reply::hasExecuted,
            (reply, execute) -> CommandCodec.decode(reply.getExecuted(), execute),
            _ -> false,
            null);

    static final CallForm<PaxosCall, PaxosReply> PAXOS = new CallForm<>(
            (call, paxos, now) -> call.setPaxos(PaxosCodec.encode(paxos, now)),
            Reply::hasPaxos,
            (reply, _) -> PaxosCodec.decode(reply.getPaxos()),
            // A proposal is not sent twice: a refusal of the second copy would hide that the first may take effect.
            paxos -> !(paxos.step() instanceof PaxosCall.Propose),
            null);

    static <R> CallForm<HomeCall<R>, R> home() {
        return new CallForm<>(
                (call, home, now) -> call.setHome(HomeCallCodec.encode(home, now)),
                Reply::hasHome,
                (reply, home) -> HomeCallCodec.decode(reply.getHome(), home),
                _ -> false,
                null);
    }

    static <R> CallForm<BatchCall<R>, R> batch() {
        return new CallForm<>(
                (call, batch, now) -> call.setBatch(BatchCallCodec.encode(batch, now)),
                Reply::hasBatch,
                (reply, batch) -> BatchCallCodec.decode(reply.getBatch(), batch),
                // A batch that waited on a dead connection would hold up its keys until the deadline.
                batch -> batch instanceof BatchCall.Replicate
                        || batch instanceof BatchCall.Fetch
                        || batch instanceof BatchCall.FetchSegments
                        || batch instanceof BatchCall.StoreSegments
                        || batch instanceof BatchCall.SpillProgram
                        || batch instanceof BatchCall.ListHeld
                        || batch instanceof BatchCall.FindReceipt,
                null);
    }

    private static @Nullable PackedRecord pack(long id, Requests.Apply apply, long nowNanos) {
        return apply.delta().parts().isEmpty() ? PackedCodec.encode(id, apply, nowNanos) : null;
    }

    /**
     * The compact encoding of a kind of call, without protobuf. A packed call is answered either by a row or by a
     * confirmation.
     */
    record Packing<Q, T>(
            Packer<Q> packer,
            @Nullable Decoder<PackedRecord, Q, T> row,
            @Nullable Function<Outcome<Confirmation>, Outcome<T>> confirmation) {}

    interface Encoder<Q> {
        Call.Builder encode(Call.Builder call, Q request, long nowNanos);
    }

    interface Packer<Q> {
        /** Null if this request has no packed form. */
        @Nullable
        PackedRecord pack(long id, Q request, long nowNanos);
    }

    interface Decoder<M, Q, T> {
        T decode(M message, Q request) throws MalformedException;
    }
}
