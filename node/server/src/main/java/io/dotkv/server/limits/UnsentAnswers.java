package io.dotkv.server.limits;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.KnownLength;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of answers to single calls that were not sent yet. The transport keeps them outside of the heap and
 * without a bound, so that many calls for large values, or clients that are slow to take them, would use up all memory.
 * Small answers always pass, and those of single writes are small: what was done is always told. Streams have flow
 * control of their own. Any thread.
 */
public final class UnsentAnswers {
    private static final int SMALL_BYTES = 16 << 10;
    private static final int RETRY_NANOS = 200_000_000;
    private static final Set<String> WRITE_BATCHES = Set.of(
            ReplicationServiceGrpc.getPutManyMethod().getFullMethodName(),
            ReplicationServiceGrpc.getDeleteManyMethod().getFullMethodName());

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();

    public UnsentAnswers(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The bytes of a message that the transport can write as it is. */
    public static long sizeOf(Object message) {
        try {
            return message instanceof KnownLength && message instanceof InputStream encoded ? encoded.available() : 0;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Counts an answer; false, and nothing counted, when others wait and there is no room for one of this size. */
    public boolean take(long answerBytes) {
        long waiting = bytes.getAndAdd(answerBytes);
        if (waiting > 0 && waiting + answerBytes > maxBytes && answerBytes > SMALL_BYTES) {
            give(answerBytes);
            return false;
        }
        return true;
    }

    /** An answer has gone out, or never will. */
    public void give(long answerBytes) {
        bytes.addAndGet(-answerBytes);
    }

    /** What the client of this rpc gets instead. RESOURCE_EXHAUSTED would claim that no write was applied. */
    public static StatusRuntimeException refusal(String method) {
        if (WRITE_BATCHES.contains(method)) {
            return StatusProto.toStatusRuntimeException(
                    status("The batch was executed, but its results were dropped: too many response bytes are "
                                    + "queued on this node. Retry later with the same request ids.")
                            .setCode(Code.ABORTED_VALUE)
                            .addDetails(Any.pack(WriteOutcome.newBuilder()
                                    .setOutcome(Outcome.UNKNOWN)
                                    .build()))
                            .build());
        }
        return overloaded("The call was not answered: too many response bytes are queued on this node for "
                + "slow clients. Retry later, with fewer concurrent calls.");
    }

    /** What a client gets whose request finds no room. */
    public static StatusRuntimeException refusalOfRequest() {
        return overloaded("The call was refused and nothing was done: this node receives too many request bytes at "
                + "once. Retry later, with fewer concurrent calls, or use a pipeline.");
    }

    private static StatusRuntimeException overloaded(String sentence) {
        return StatusProto.toStatusRuntimeException(status(sentence).build());
    }

    private static com.google.rpc.Status.Builder status(String sentence) {
        return com.google.rpc.Status.newBuilder()
                .setCode(Code.RESOURCE_EXHAUSTED_VALUE)
                .setMessage(sentence)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason("OVERLOADED")
                        .setDomain("dotkv")
                        .build()))
                .addDetails(Any.pack(RetryInfo.newBuilder()
                        .setRetryDelay(Duration.newBuilder().setNanos(RETRY_NANOS))
                        .build()));
    }
}
