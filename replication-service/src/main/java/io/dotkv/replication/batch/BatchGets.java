package io.dotkv.replication.batch;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.route.FailureMessages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The results of a batch of gets. Each get has a short failure until a result that fits replaces it. */
final class BatchGets implements BatchResults<PlainValues, List<Result<PlainValues>>> {

    /** Only the first result may make an answer larger. */
    private static final int USUAL_MAX_BYTES = 8 << 20;

    private static final Result<PlainValues> LEFT_OUT = new Result.NotApplied<>(new Failure(
            Failure.Reason.ANSWER_TOO_LARGE, "The result does not fit into this answer. Get the key in another call."));
    private static final Result<PlainValues> NO_ROOM = new Result.NotApplied<>(FailureMessages.TOO_MANY_ANSWERS);

    /** Kept for each get: enough for one of the failures above. */
    private static final long SLOT_BYTES = 288;

    /** Counted for small values too: enough for the failure that replaces them if they cannot be encoded. */
    private static final long LEAST_BYTES = 384;

    private final List<Result<PlainValues>> results;
    private final int maxBytes;
    private final ByteBudget.Share room;
    private long bytes;
    private boolean isFull;
    private boolean hasLargeValue;

    BatchGets(int count, int maxBytes, ByteBudget.Share room) {
        this.results = new ArrayList<>(Collections.nCopies(count, LEFT_OUT));
        this.maxBytes = maxBytes;
        this.room = room;
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public Optional<Failure> ended(int index, Result<PlainValues> result) {
        long whole = switch (result) {
            case Result.Done<PlainValues>(PlainValues values) -> Math.max(LEAST_BYTES, AnswerSizes.of(values));
            case Result.Failed<PlainValues> failed -> AnswerSizes.of(failed.failure());
        };
        long size = whole - SLOT_BYTES;
        long left = maxBytes - SLOT_BYTES * results.size();
        if (size > left) {
            // It would not fit alone either, so it must not keep the other keys out.
            hasLargeValue = true;
            return Optional.empty();
        }
        if (bytes > 0 && bytes + size > Math.min(left, USUAL_MAX_BYTES)) {
            isFull = true;
        } else if (room.grow(size)) {
            bytes += size;
            results.set(index, result);
        } else {
            results.set(index, NO_ROOM);
        }
        return Optional.empty();
    }

    /** A batch that asks for more than fits may have filled the memory itself. Then it is in vain to repeat it. */
    @Override
    public List<Result<PlainValues>> answer() {
        if (isFull || hasLargeValue) {
            results.replaceAll(result -> result instanceof Result.NotApplied<PlainValues>(Failure failure)
                            && failure.reason() == Failure.Reason.OVERLOADED
                    ? LEFT_OUT
                    : result);
        }
        return results;
    }
}
