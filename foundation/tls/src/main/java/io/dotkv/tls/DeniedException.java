package io.dotkv.tls;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.wire.ErrorStatus;

/** A call that is refused before anything was done. The message is a sentence for the caller. */
public final class DeniedException extends RuntimeException {
    private final Code code;
    private final String reason;
    private final long retryMillis;

    /** With the reason of its {@link ErrorInfo}. */
    public DeniedException(Code code, String reason, String sentence) {
        this(code, reason, sentence, 0);
    }

    /** The same with the time after which a retry can succeed. */
    public DeniedException(Code code, String reason, String sentence, long retryMillis) {
        super(sentence, null, false, false);
        this.code = code;
        this.reason = reason;
        this.retryMillis = retryMillis;
    }

    /** Refuses a change of the policy unless a condition holds. */
    public static void require(boolean holds, String sentence) {
        if (!holds) {
            throw invalidChange(sentence);
        }
    }

    static DeniedException invalidChange(String sentence) {
        return new DeniedException(
                Code.FAILED_PRECONDITION, "INVALID_CHANGE", "Nothing was changed: " + sentence + ".");
    }

    public Code code() {
        return code;
    }

    public long retryMillis() {
        return retryMillis;
    }

    public String reason() {
        return reason;
    }

    /** With its details. Only the code ABORTED leaves the outcome open. */
    public Status status() {
        Status.Builder status = ErrorStatus.of(code, reason, String.valueOf(getMessage()))
                .addDetails(Any.pack(WriteOutcome.newBuilder()
                        .setOutcome(code == Code.ABORTED ? Outcome.UNKNOWN : Outcome.NOT_APPLIED)
                        .build()));
        if (retryMillis > 0) {
            status.addDetails(ErrorStatus.retryAfter(retryMillis));
        }
        return status.build();
    }
}
