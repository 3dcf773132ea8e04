package io.dotkv.replication.batch;

import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The results of a batch of writes. The result of a write that began is never dropped. Instead, no further write begins
 * when the answer is large.
 */
final class BatchWrites implements BatchResults<AppliedWrite, List<Result<AppliedWrite>>> {

    /** The rest of 4 MiB is for the writes in flight, with contexts of 16 KiB, and for those that do not begin. */
    private static final int FULL_BYTES = 1500 << 10;

    /** A put whose condition fails has the current values only if they are small. */
    private static final int CURRENT_BYTES = 16 << 10;

    private static final Result<AppliedWrite> NOT_BEGUN = new Result.NotApplied<>(new Failure(
            Failure.Reason.ANSWER_TOO_LARGE,
            "The write was not applied: the answer of the batch is full. Send it in another call."));

    private final List<Result<AppliedWrite>> results;
    private long bytes;

    BatchWrites(int count) {
        this.results = new ArrayList<>(Collections.nCopies(count, NOT_BEGUN));
    }

    @Override
    public boolean isFull() {
        return bytes > FULL_BYTES;
    }

    @Override
    public Optional<Failure> ended(int index, Result<AppliedWrite> result) {
        results.set(index, result);
        switch (result) {
            case Result.Done<AppliedWrite>(AppliedWrite written) -> bytes += AnswerSizes.of(written);
            case Result.Failed<AppliedWrite> failed -> failed(index, failed.failure());
        }
        return Optional.empty();
    }

    private void failed(int index, Failure failure) {
        if (failure.detail() instanceof Failure.Current(Optional<PlainValues> current)) {
            Optional<PlainValues> small = current.filter(values -> AnswerSizes.of(values) <= CURRENT_BYTES);
            results.set(index, new Result.NotApplied<>(failure.with(new Failure.Current(small))));
            bytes += small.map(AnswerSizes::of).orElse(0L);
        } else {
            bytes += AnswerSizes.of(failure);
        }
    }

    @Override
    public List<Result<AppliedWrite>> answer() {
        return results;
    }
}
