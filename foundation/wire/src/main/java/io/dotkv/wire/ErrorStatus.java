package io.dotkv.wire;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;

/** Builds the status of a failed call, with the details that programs read. */
public final class ErrorStatus {
    private ErrorStatus() {}

    /** A status with a reason for programs and a sentence for people. */
    public static Status.Builder of(Code code, String reason, String sentence) {
        ErrorInfo info =
                ErrorInfo.newBuilder().setReason(reason).setDomain("dotkv").build();
        return Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(sentence)
                .addDetails(Any.pack(info));
    }

    /** The detail that tells a client when to retry. */
    public static Any retryAfter(long millis) {
        return Any.pack(RetryInfo.newBuilder()
                .setRetryDelay(AlgebraCodec.duration(millis))
                .build());
    }
}
