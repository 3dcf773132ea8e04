package io.dotkv.replication.batch;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import java.util.List;

/** How many bytes a result takes in an answer at most, with its tags and lengths. */
final class AnswerSizes {

    private static final long FRAME_BYTES = 64;
    private static final long DOT_BYTES = 48;

    /** The reason, the outcome and the time to retry. */
    private static final long DETAIL_BYTES = 384;

    private AnswerSizes() {}

    static long of(PlainValues read) {
        long bytes = FRAME_BYTES + read.context().text().length() + of(read.answeredBy());
        for (Leaf value : read.values()) {
            bytes += Portion.sizeOf(value);
        }
        return bytes + read.types().size() + DOT_BYTES * read.leftOut().size();
    }

    /** With a request id. */
    static long of(AppliedWrite write) {
        return 2 * FRAME_BYTES + write.context().text().length() + of(write.acknowledgedBy()) + of(write.fallbacks());
    }

    /** The list of invalid fields repeats the message. */
    static long of(Failure failure) {
        long copies = failure.detail() instanceof Failure.Violations ? 2 : 1;
        return DETAIL_BYTES + copies * Bytes.utf8(failure.message()).length();
    }

    private static long of(List<NodeId> nodes) {
        return nodes.stream().mapToLong(node -> 4 + node.name().length()).sum();
    }
}
