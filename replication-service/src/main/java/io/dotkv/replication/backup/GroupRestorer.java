package io.dotkv.replication.backup;

import com.google.common.math.LongMath;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Restores strict keys, sequences and functions by ordinary transactions. Ballots and versions of the source are not
 * used. Any thread.
 */
final class GroupRestorer {
    private final StrictKeys keys;
    private final Clock clock;

    GroupRestorer(StrictKeys keys, Clock clock) {
        this.keys = keys;
        this.clock = clock;
    }

    CompletionStage<Result<RestoreResult>> restore(RestoreJob job, long sequenceGap, KeyedRow saved, long deadlineNanos)
            throws MalformedException {
        Proposal newest =
                Proposal.newest(List.of(saved.row())).orElseThrow(() -> new MalformedException("it has no leaves"));
        if (newest.group().entries().isEmpty()) {
            return Result.done(RestoreResult.NOT_SELECTED);
        } else if (saved.key().bytes().startsWith(KeySpace.KEYS.prefix())) {
            Group live = newest.group().after(Math.max(0, clock.wallMillis() - newest.wallMillis()), 0);
            return live.entries().isEmpty()
                    ? Result.done(RestoreResult.EXPIRED)
                    : restoreKeys(job, live, deadlineNanos);
        } else if (saved.key().equals(FunctionCatalog.ROW)) {
            return job.prefix().isEmpty() && job.target().isEmpty()
                    ? restoreFunctions(
                            job, FunctionCatalog.decode(newest.group().entry(Bytes.EMPTY)), deadlineNanos)
                    : Result.done(RestoreResult.NOT_SELECTED);
        } else if (!saved.key().bytes().startsWith(KeySpace.SEQUENCES.prefix())) {
            return Result.done(RestoreResult.SESSION);
        }
        Bytes name = KeySpace.SEQUENCES.nameOf(saved.key());
        if (!name.startsWith(job.prefix())) {
            return Result.done(RestoreResult.NOT_SELECTED);
        }
        Key row = KeySpace.SEQUENCES.row(job.rename(name, KeySpace.MAX_KEY_BYTES));
        return Result.then(
                raise(row, LongMath.saturatedAdd(newest.group().number(), sequenceGap), deadlineNanos),
                raised -> Result.done(raised ? RestoreResult.SEQUENCE : RestoreResult.EQUAL));
    }

    /** Libraries are restored by name, as keys are. None is written if the cluster could not hold the result. */
    private CompletionStage<Result<RestoreResult>> restoreFunctions(
            RestoreJob job, FunctionCatalog saved, long deadlineNanos) {
        Function<Group, List<Transaction.Change>> needed = group -> {
            FunctionCatalog present = catalogIn(group);
            FunctionCatalog merged =
                    job.mode() == RestoreJob.Mode.OVERWRITE ? present.with(saved) : saved.with(present);
            return merged.equals(present) || merged.problem().isPresent()
                    ? List.of()
                    : List.of(new Transaction.Put(Bytes.EMPTY, merged.encode(), 0));
        };
        return write(
                FunctionCatalog.ROW,
                needed,
                group -> catalogIn(group).libraries().containsAll(saved.libraries()),
                deadlineNanos);
    }

    private static FunctionCatalog catalogIn(Group group) {
        try {
            return FunctionCatalog.decode(group.entry(Bytes.EMPTY));
        } catch (MalformedException e) {
            throw new IllegalStateException("the cluster's own functions cannot be read", e);
        }
    }

    /** A new prefix can change the tags of the keys, and so their groups. */
    private CompletionStage<Result<RestoreResult>> restoreKeys(RestoreJob job, Group saved, long deadlineNanos)
            throws MalformedException {
        Map<Key, List<Transaction.Put>> byRow = new TreeMap<>();
        for (Map.Entry<Bytes, Group.Entry> entry : saved.entries().entrySet()) {
            if (entry.getKey().startsWith(job.prefix())) {
                Bytes key = job.rename(entry.getKey(), KeySpace.MAX_KEY_BYTES);
                byRow.computeIfAbsent(KeySpace.KEYS.row(KeySpace.groupOf(key)), row -> new ArrayList<>())
                        .add(new Transaction.Put(
                                key, entry.getValue().value(), entry.getValue().ttlMillis()));
            }
        }
        CompletionStage<Result<RestoreResult>> result = Result.done(RestoreResult.NOT_SELECTED);
        for (Map.Entry<Key, List<Transaction.Put>> row : byRow.entrySet()) {
            result = Result.then(result, before -> put(job, row.getKey(), row.getValue(), deadlineNanos));
        }
        return result;
    }

    private CompletionStage<Result<RestoreResult>> put(
            RestoreJob job, Key row, List<Transaction.Put> puts, long deadlineNanos) {
        Function<Group, List<Transaction.Change>> needed = group -> puts.stream()
                .filter(put -> job.mode() == RestoreJob.Mode.OVERWRITE
                        ? !has(group, put)
                        : group.entry(put.key()).isEmpty())
                .map(Transaction.Change.class::cast)
                .toList();
        return write(row, needed, group -> puts.stream().allMatch(put -> has(group, put)), deadlineNanos);
    }

    private CompletionStage<Result<RestoreResult>> write(
            Key row, Function<Group, List<Transaction.Change>> needed, Predicate<Group> isEqual, long deadlineNanos) {
        return Result.then(
                change(row, needed, deadlineNanos),
                changed -> changed
                        ? Result.done(RestoreResult.WRITTEN)
                        : Result.then(
                                keys.read(row, deadlineNanos),
                                now -> Result.done(
                                        isEqual.test(now.group()) ? RestoreResult.EQUAL : RestoreResult.KEPT)));
    }

    private static boolean has(Group group, Transaction.Put put) {
        return group.entry(put.key())
                .filter(entry ->
                        entry.value().equals(put.value()) && (entry.ttlMillis() == 0) == (put.ttlMillis() == 0))
                .isPresent();
    }

    /** Sets the number in a row unless it is as high already. Returns whether it was lower. */
    CompletionStage<Result<Boolean>> raise(Key row, long number, long deadlineNanos) {
        return change(
                row,
                group -> group.number() < number
                        ? List.of(new Transaction.Put(Bytes.EMPTY, Bytes.utf8(Long.toString(number)), 0))
                        : List.of(),
                deadlineNanos);
    }

    /**
     * Reads a group and applies the changes that follow from it, by compare-and-set. Returns whether there were any.
     */
    CompletionStage<Result<Boolean>> change(
            Key row, Function<Group, List<Transaction.Change>> decide, long deadlineNanos) {
        return Result.then(keys.read(row, deadlineNanos), read -> {
            List<Transaction.Change> changes = decide.apply(read.group());
            if (changes.isEmpty()) {
                return Result.done(false);
            }
            List<Transaction.Condition> unchanged = changes.stream()
                    .<Transaction.Condition>map(change -> new Transaction.HasVersion(
                            change.key(),
                            read.group()
                                    .entry(change.key())
                                    .map(Group.Entry::version)
                                    .orElse(0L)))
                    .toList();
            return Result.then(
                    keys.write(row, new Transaction(unchanged, changes), deadlineNanos),
                    written -> switch (written.receipt().orElseThrow().status()) {
                        case APPLIED -> Result.done(true);
                        case CONDITION_FAILED -> change(row, decide, deadlineNanos);
                        case GROUP_FULL, NOT_A_NUMBER, OUT_OF_BOUNDS ->
                            Result.refused(new Failure(
                                    Failure.Reason.CHANGE_IMPOSSIBLE,
                                    "The strict key " + changes.getFirst().key()
                                            + " cannot be restored: its group would be too large."));
                    });
        });
    }
}
