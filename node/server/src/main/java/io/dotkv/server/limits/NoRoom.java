package io.dotkv.server.limits;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.wire.ErrorStatus;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Set;

/** What a client is told when the network memory has no room for its request, or for the answer. */
public final class NoRoom {
    private static final long RETRY_MILLIS = 200;
    private static final Set<String> WRITES_WITH_RESULTS = Set.of(
            ReplicationServiceGrpc.getPutManyMethod().getFullMethodName(),
            ReplicationServiceGrpc.getDeleteManyMethod().getFullMethodName(),
            CollectionServiceGrpc.getPopMethod().getFullMethodName(),
            StrictServiceGrpc.getBatchMethod().getFullMethodName());

    private NoRoom() {}

    /** Whether an rpc writes, and can have a large answer. */
    public static boolean isWriteWithResults(String method) {
        return WRITES_WITH_RESULTS.contains(method);
    }

    /** What the client of this rpc gets instead. RESOURCE_EXHAUSTED would claim that no write was applied. */
    public static StatusRuntimeException forAnswerOf(String method) {
        if (isWriteWithResults(method)) {
            return unknown("The request was executed, but its results were dropped: too many response bytes are "
                    + "queued on this node. Retry later with the same request ids.");
        }
        return overloaded("The call was not answered: too many response bytes are queued on this node for "
                + "slow clients. Retry later, with fewer concurrent calls.");
    }

    /** What a client gets whose request finds no room. */
    public static StatusRuntimeException forRequest() {
        return overloaded("The call was refused and nothing was done: this node receives too many request bytes at "
                + "once. Retry later, with fewer concurrent calls, or use a pipeline.");
    }

    /** What ends a stream whose next message finds no room. */
    static StatusRuntimeException forStream() {
        return unknown("The stream was ended: this node has no room to unpack its next message. Operations without an "
                + "answer have an unknown outcome.");
    }

    private static StatusRuntimeException unknown(String sentence) {
        return StatusProto.toStatusRuntimeException(status(sentence)
                .setCode(Code.ABORTED_VALUE)
                .addDetails(Any.pack(
                        WriteOutcome.newBuilder().setOutcome(Outcome.UNKNOWN).build()))
                .build());
    }

    private static StatusRuntimeException overloaded(String sentence) {
        return StatusProto.toStatusRuntimeException(status(sentence).build());
    }

    private static com.google.rpc.Status.Builder status(String sentence) {
        return ErrorStatus.of(Code.RESOURCE_EXHAUSTED, "OVERLOADED", sentence)
                .addDetails(ErrorStatus.retryAfter(RETRY_MILLIS));
    }
}
