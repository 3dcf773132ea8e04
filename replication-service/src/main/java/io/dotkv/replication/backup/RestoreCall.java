package io.dotkv.replication.backup;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.BackupOperation.Restored;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Restores the next rows of a partition of a backup: first the keys, then their elements. It records which
 * keys get their elements, and at the end how far it has come.
 *
 * <p>One step at a time; answers come on any thread.
 */
final class RestoreCall {

    private static final int ROWS_AT_ONCE = 32;

    private final BackupOperation.RestoreRows request;
    private final RestoreJob job;
    private final Key progress;
    private final StrictKeys keys;
    private final RowRestorer rows;
    private final GroupRestorer groups;
    private final List<RestoreResult> results = new ArrayList<>();

    /** An earlier call has passed the rows up to this key. */
    private Bytes done = Bytes.EMPTY;

    private interface Work {
        CompletionStage<Result<RestoreResult>> on(KeyedRow row) throws MalformedException;
    }

    RestoreCall(BackupOperation.RestoreRows request, RequestPorts port, StrictKeys keys) {
        this.request = request;
        this.job = request.job();
        this.progress = job.progress(request.partition());
        this.keys = keys;
        this.rows = new RowRestorer(job, new RestoreWrites(port, keys, request.deadlineNanos()));
        this.groups = new GroupRestorer(keys, port.clock());
    }

    /** Called once. */
    CompletionStage<Result<Restored>> start() {
        Bytes last = request.rows().getLast().key().bytes();
        CompletionStage<Result<Boolean>> elements =
                Result.then(Result.then(read(), this::restoreKeys), _ -> restoreElements());
        CompletionStage<Result<RestoreResult>> restored = Result.then(elements, _ -> rows.mendHeads());
        return Result.then(
                Result.then(restored, _ -> record(now -> now.passing(last, request.isLast()))),
                _ -> Result.done(new Restored(results, done)));
    }

    private CompletionStage<Result<Boolean>> restoreKeys(RestoreProgress before) {
        done = job.mode() == RestoreJob.Mode.ONCE ? before.lastKey() : Bytes.EMPTY;
        List<KeyedRow> all =
                request.rows().stream().filter(row -> !isElement(row)).toList();
        return each(all, this::restoreKey);
    }

    private CompletionStage<Result<RestoreResult>> restoreKey(KeyedRow row) throws MalformedException {
        return SavedRows.isGroup(row.key())
                ? groups.restore(
                        job, job.isOf(request.clusterId()) ? 0 : job.sequenceGap(), row, request.deadlineNanos())
                : rows.restoreKey(
                        row, () -> SavedRows.isOwner(row.key()) ? record(now -> now.opening(row)) : Result.done(false));
    }

    private CompletionStage<Result<Boolean>> restoreElements() {
        List<KeyedRow> all =
                request.rows().stream().filter(RestoreCall::isElement).toList();
        return all.isEmpty()
                ? Result.done(true)
                : Result.then(
                        read(),
                        now -> each(
                                all,
                                row -> rows.restoreElement(
                                        row,
                                        now.heads(Objects.requireNonNull(ElementRows.ownerOf(row.key())))
                                                .orElse(List.of()))));
    }

    private static boolean isElement(KeyedRow row) {
        return ElementRows.of(row.key()) != null;
    }

    private CompletionStage<Result<RestoreProgress>> read() {
        return keys.read(progress, request.deadlineNanos())
                .thenApply(result -> result.map(read -> new RestoreProgress(read.group())));
    }

    private CompletionStage<Result<Boolean>> record(Function<RestoreProgress, List<Transaction.Change>> changes) {
        return groups.change(progress, now -> changes.apply(new RestoreProgress(now)), request.deadlineNanos());
    }

    /** Works on some rows at a time, until one fails. */
    private CompletionStage<Result<Boolean>> each(List<KeyedRow> all, Work work) {
        CompletionStage<Result<Boolean>> before = Result.done(true);
        for (List<KeyedRow> some : Lists.partition(all, ROWS_AT_ONCE)) {
            before = Result.then(
                    before,
                    _ -> collect(some.stream().map(row -> begin(row, work)).toList()));
        }
        return before;
    }

    private CompletionStage<Result<RestoreResult>> begin(KeyedRow row, Work work) {
        try {
            return row.key().bytes().compareTo(done) <= 0 ? Result.done(RestoreResult.DONE_BEFORE) : work.on(row);
        } catch (MalformedException e) {
            return Result.refused(new Failure(
                    Failure.Reason.INVALID_REQUEST,
                    "Key " + KeyText.of(row.key()) + " cannot be restored: " + e.getMessage() + "."));
        }
    }

    private CompletionStage<Result<Boolean>> collect(List<CompletionStage<Result<RestoreResult>>> running) {
        CompletionStage<Result<Boolean>> added = Result.done(true);
        for (CompletionStage<Result<RestoreResult>> one : running) {
            added = Result.then(added, _ -> Result.then(one, result -> Result.done(results.add(result))));
        }
        return added;
    }
}
