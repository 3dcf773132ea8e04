package io.dotkv.replication.grpc.codec;

import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.SetOperation;
import io.dotkv.replication.api.Portion;

/** Checks the limits of requests for many keys. Their single operations are checked when they begin. Any thread. */
public final class BatchCodec {
    private static final int MAX_KEYS = 1_000;
    private static final int MAX_SETS = 100;

    /** Leaves room for a failure of each key. */
    private static final int MIN_ANSWER_BYTES = 1 << 20;

    private BatchCodec() {}

    /** Checks the number of writes in this field. */
    public static void checkWrites(String field, int count) throws FailureException {
        counted(field, count, true).passed();
    }

    /** Checks the request, and returns how large its answer may be. */
    public static int answerBytes(GetManyRequest request) throws FailureException {
        RequestCheck check = counted("gets", request.getGetsCount(), false);
        int given = request.getMaxAnswerBytes();
        if (given != 0 && (given < MIN_ANSWER_BYTES || given > Portion.MOST_BYTES)) {
            check.wrong("max_answer_bytes", "may be " + MIN_ANSWER_BYTES + " to " + Portion.MOST_BYTES + ", or 0");
        }
        check.passed();
        return ReplicationRequestCodec.answerBytes(given, check);
    }

    /** Checks the request, and returns how large its answer may be. */
    public static int answerBytes(CombineSetsRequest request) throws FailureException {
        RequestCheck check = new RequestCheck("The set operation");
        if (request.getOperation() == SetOperation.SET_OPERATION_UNSPECIFIED
                || request.getOperation() == SetOperation.UNRECOGNIZED) {
            check.wrong("operation", "is none of UNION, INTERSECTION and DIFFERENCE");
        }
        if (request.getSetsCount() < 1 || request.getSetsCount() > MAX_SETS) {
            check.wrong("sets", "has 1 to " + MAX_SETS + " entries, not " + request.getSetsCount());
        }
        int bytes = ReplicationRequestCodec.answerBytes(request.getMaxAnswerBytes(), check);
        check.passed();
        return bytes;
    }

    private static RequestCheck counted(String field, int count, boolean isWrite) {
        RequestCheck check = new RequestCheck("The batch", isWrite);
        if (count > MAX_KEYS) {
            check.wrong(field, "has " + count + " entries and may have up to " + MAX_KEYS);
        }
        return check;
    }

    /** A status as a part of an answer. */
    public static Failure failure(Status status) {
        return Failure.newBuilder()
                .setCode(status.getCode())
                .setMessage(status.getMessage())
                .addAllDetails(status.getDetailsList())
                .build();
    }
}
