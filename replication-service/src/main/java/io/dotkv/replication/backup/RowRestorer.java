package io.dotkv.replication.backup;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.LiveElements;
import io.dotkv.replication.api.RestoreJob;
import io.dotkv.replication.api.RestoreResult;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Restores the ordinary keys and the elements of one call. The row of a key decides whether the key is written, and
 * its elements follow that decision.
 *
 * <p>Any change of a large collection rewrites its head, with a clock. So a row that is equal to that of the backup was
 * restored and has not changed since, and writing its elements again undoes no removal.
 *
 * <p>One call at a time; their answers come on any thread.
 */
final class RowRestorer {

    private final RestoreJob job;
    private final RestoreWrites rows;
    private final Map<ElementRows, Opened> opened = new LinkedHashMap<>();

    /** A collection that gets elements. */
    private record Opened(List<Leaf> heads, CompletionStage<Result<LiveElements>> live) {}

    RowRestorer(RestoreJob job, RestoreWrites rows) {
        this.job = job;
        this.rows = rows;
    }

    /**
     * Restores the row of a key, without its element rows.
     *
     * @param open records that the elements follow the row, before that is written
     */
    CompletionStage<Result<RestoreResult>> restoreKey(KeyedRow saved, Supplier<CompletionStage<Result<Boolean>>> open)
            throws MalformedException {
        Key owner = ElementRows.ownerOf(saved.key());
        Key stored = owner == null ? saved.key() : owner;
        if (!job.selects(stored)) {
            return Result.done(RestoreResult.NOT_SELECTED);
        }
        Key key = job.rename(stored, owner == null ? Key.MAX_BYTES : ElementRows.MAX_OWNER_BYTES);
        SavedRows.check(saved);
        List<Leaf> wanted = withoutClocks(saved.row().liveAt(rows.wallMillis()).leaves());
        if (wanted.isEmpty()) {
            return Result.then(open.get(), _ -> Result.done(RestoreResult.EXPIRED));
        }
        return Result.then(rows.read(key), row -> {
            List<Leaf> present = row.liveAt(rows.wallMillis()).leaves();
            boolean isEqual = RestoreWrites.areEqual(present, wanted);
            if (present.isEmpty() || (!isEqual && job.mode() == RestoreJob.Mode.OVERWRITE)) {
                return Result.then(open.get(), _ -> replace(key, row, wanted));
            }
            return isEqual ? Result.then(open.get(), _ -> rows.keep(key, true)) : rows.keep(key, false);
        });
    }

    /** A replica would wait for the events in the clock of a head for ever. */
    private static List<Leaf> withoutClocks(List<Leaf> leaves) {
        return leaves.stream()
                .map(leaf -> LargeCollections.headOf(leaf) == null ? leaf : LargeCollections.withoutClock(leaf))
                .toList();
    }

    /** The control rows go first: a retry finds the row of the key as it was, and does all again. */
    private CompletionStage<Result<RestoreResult>> replace(Key key, Row present, List<Leaf> wanted) {
        CompletionStage<Result<RestoreResult>> controls = Result.done(RestoreResult.EQUAL);
        for (Kind kind : ElementRows.kinds()) {
            List<Leaf> heads = ofKind(wanted, kind);
            if (!heads.isEmpty() || !ofKind(present.leaves(), kind).isEmpty()) {
                controls = Result.then(controls, _ -> reset(new ElementRows(key, kind), present, heads));
            }
        }
        return Result.then(controls, _ -> rows.write(key, present, wanted));
    }

    /** Deletes the elements that a collection had when its key was read, and gives it the deadline of new heads. */
    private CompletionStage<Result<RestoreResult>> reset(ElementRows collection, Row owner, List<Leaf> heads) {
        return Result.then(rows.read(collection.control()), control -> {
            boolean hadElements =
                    !LargeCollections.heads(owner, collection.kind()).isEmpty()
                            || LargeCollections.deadlineMillis(control) != 0;
            long deadlineMillis = expiryOf(heads);
            if (!hadElements && deadlineMillis == 0) {
                return Result.done(RestoreResult.EQUAL);
            }
            return writeControl(collection, control, hadElements ? owner.context() : DotSet.EMPTY, deadlineMillis);
        });
    }

    /** @param heads those of its key in the backup; none if the key is not being written */
    CompletionStage<Result<RestoreResult>> restoreElement(KeyedRow saved, List<Leaf> heads) throws MalformedException {
        ElementRows source = Objects.requireNonNull(ElementRows.of(saved.key()));
        if (!job.selects(source.owner())) {
            return Result.done(RestoreResult.NOT_SELECTED);
        }
        SavedRows.check(saved);
        List<Leaf> own = withoutClocks(ofKind(heads, source.kind()));
        List<Leaf> wanted = saved.row().liveAt(rows.wallMillis()).leaves();
        if (own.isEmpty()) {
            return Result.done(RestoreResult.KEPT);
        } else if (wanted.isEmpty() || own.stream().allMatch(head -> head.isExpiredAt(rows.wallMillis()))) {
            return Result.done(RestoreResult.EXPIRED);
        }
        ElementRows target = new ElementRows(job.rename(source.owner(), ElementRows.MAX_OWNER_BYTES), source.kind());
        Key key = target.withDigest(source.digestIn(saved.key()));
        return Result.then(
                opened.computeIfAbsent(target, _ -> new Opened(own, live(target))).live,
                live -> Result.then(rows.read(key), row -> {
                    List<Leaf> present = live.in(row).leaves();
                    return present.isEmpty()
                            ? rows.write(key, row, wanted)
                            : rows.keep(key, RestoreWrites.areEqual(present, wanted));
                }));
    }

    private CompletionStage<Result<LiveElements>> live(ElementRows collection) {
        return rows.read(collection.control())
                .thenApply(result -> result.map(control -> LiveElements.of(control, rows.wallMillis())));
    }

    /**
     * Gives the collections that have got elements a head again, where they have lost it while they had none. The sweep
     * would do that too, but only after the restore has ended.
     */
    CompletionStage<Result<RestoreResult>> mendHeads() {
        CompletionStage<Result<RestoreResult>> all = Result.done(RestoreResult.EQUAL);
        for (Map.Entry<ElementRows, Opened> each : opened.entrySet()) {
            ElementRows collection = each.getKey();
            all = Result.then(
                    all,
                    _ -> Result.then(
                            rows.read(collection.owner()),
                            owner -> LargeCollections.heads(owner, collection.kind())
                                            .isEmpty()
                                    ? mendHead(collection, owner, each.getValue().heads)
                                    : Result.done(RestoreResult.EQUAL)));
        }
        return all;
    }

    private CompletionStage<Result<RestoreResult>> mendHead(ElementRows collection, Row owner, List<Leaf> heads) {
        return Result.then(rows.read(collection.control()), control -> {
            long present = LargeCollections.deadlineMillis(control);
            long deadlineMillis = present == 0 ? expiryOf(heads) : present;
            List<Leaf> leaves = new ArrayList<>(owner.leaves());
            leaves.add(heads.getFirst().expiring(deadlineMillis, null));
            return Result.then(
                    deadlineMillis == present
                            ? Result.done(RestoreResult.EQUAL)
                            : writeControl(collection, control, DotSet.EMPTY, deadlineMillis),
                    _ -> rows.write(collection.owner(), owner, leaves));
        });
    }

    /** The marks that are there stay in force. */
    private CompletionStage<Result<RestoreResult>> writeControl(
            ElementRows collection, Row control, DotSet cleared, long deadlineMillis) {
        return rows.write(
                collection.control(),
                control,
                LargeCollections.control(
                        LargeCollections.cleared(control).union(cleared),
                        deadlineMillis,
                        HybridTime.ofMillis(rows.wallMillis())));
    }

    private static List<Leaf> ofKind(List<Leaf> leaves, Kind kind) {
        return leaves.stream()
                .filter(leaf -> LargeCollections.headOf(leaf) == kind)
                .toList();
    }

    /** That of the head that lives longest. */
    private static long expiryOf(List<Leaf> heads) {
        return heads.stream()
                .mapToLong(Leaf::expiresMillis)
                .reduce((one, other) -> one == 0 || other == 0 ? 0 : Math.max(one, other))
                .orElse(0);
    }
}
