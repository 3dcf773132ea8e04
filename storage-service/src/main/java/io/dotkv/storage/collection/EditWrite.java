package io.dotkv.storage.collection;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.PopRow;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.collection.CommandRunner.Attempt;
import io.dotkv.storage.replica.retry.OwnAttempt;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.RowSummary;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Stages the edit of one command or open key as a write. One thread, the shard's. */
final class EditWrite {
    private final CollectionPorts ports;
    private final int maxValueBytes;
    private final FreshElements fresh;

    private final Key key;
    private final StoredKey state;
    private final Edit edit;
    private final Attempt attempt;
    /**
     * Whether the command trims or consumes a stream. Such commands write only small records, and may run in a full
     * storage, because they help to empty it.
     */
    private final boolean drainsStream;

    /** The row of the pending pop that the command begins or ends. It only moves elements, and needs no room. */
    private final @Nullable Key popKey;

    /** Tells the list elements that have no past. */
    private final Predicate<Bytes> isFresh;

    private final String requestId;

    /** What all writes of a replica use. */
    record Shared(CollectionPorts ports, int maxValueBytes, FreshElements fresh) {}

    /** For a {@link NetEdit}. */
    EditWrite(Shared shared, Key key, StoredKey state, Edit edit, Attempt attempt) {
        this.ports = shared.ports;
        this.maxValueBytes = shared.maxValueBytes;
        this.fresh = shared.fresh;
        this.key = key;
        this.popKey = null;
        this.state = state;
        this.edit = edit;
        this.attempt = attempt;
        this.drainsStream = false;
        this.isFresh = _ -> true;
        this.requestId = "";
    }

    EditWrite(Shared shared, Command command, StoredKey state, Edit edit, Attempt attempt) {
        this.ports = shared.ports;
        this.maxValueBytes = shared.maxValueBytes;
        this.fresh = shared.fresh;
        this.key = command.key();
        this.popKey = PendingPop.rowOf(command);
        this.state = state;
        this.edit = edit;
        this.attempt = attempt;
        this.drainsStream = edit.kind() == Kind.STREAM && !command.wakesWaiters();
        this.isFresh = name -> FreshElements.isFresh(name, attempt);
        this.requestId = CommandRunner.requestIdOf(command, attempt);
    }

    Execution stage(Reply reply, Row popRow, EarlyExpiries early, PopChanges pops) {
        boolean adds = edit.kind() == Kind.STRING
                || edit.elements().sequencedValues().stream()
                        .anyMatch(each -> !(each instanceof Edit.Remove || each instanceof Edit.Expire));
        if (adds && !attempt.mayAdd() && !drainsStream && popKey == null) {
            throw new NotServedException(Refusal.Reason.OVERLOADED, Refusal.Cause.STORAGE_FULL, Room.FULL);
        }
        Delta plain = pops.areNone() ? plainPut() : null;
        if (plain != null) {
            return Execution.staged(reply, Executed.Effect.CHANGED, plain, requestId);
        }
        EditPlanner.check(key, edit);
        boolean existed = !adds && state.kind() != null;
        Delta delta = planned(reply, popRow, early, pops);
        if (delta == null) {
            return Execution.unchanged(reply);
        }
        return Execution.staged(
                reply, existed && isGone() ? Executed.Effect.DELETED : Executed.Effect.CHANGED, delta, requestId);
    }

    private boolean isGone() {
        for (Leaf leaf : ports.row(key).liveAt(attempt.nowMillis()).leaves()) {
            Kind headed = LargeCollections.headOf(leaf);
            if (ElementLeaves.kindOf(leaf) != null
                    || (headed != null && headed != Kind.STRING && !hasOnlyExpired(headed))) {
                return false;
            }
        }
        return true;
    }

    private boolean hasOnlyExpired(Kind kind) {
        return ports.indexes().of(new ElementRows(key, kind)).hasOnlyExpired(attempt.nowMillis());
    }

    /** Stages a string that replaces a row with only a plain value, by a short path. Null for any other edit. */
    private @Nullable Delta plainPut() {
        Bytes value = edit.string();
        if (value == null
                || !edit.clears()
                || edit.keepsExpiry()
                || edit.amount().isPresent()
                || ports.history().keeps(key)) {
            return null;
        }
        RowWriter rows = ports.rows();
        RowSummary old = state.isRead() ? null : rows.plainPuts().summary(key);
        if (old == null && (old = rows.plainPuts().summary(key, state.row())) == null) {
            return null;
        }
        Leaf leaf = new Leaf(
                rows.next(attempt.own()),
                Bytes.EMPTY,
                attempt.time().get().above(old.time()),
                value,
                edit.expiry().orElse(0),
                null,
                ExpiryRole.SETS);
        if (rows.staging().rollbackLog().isRecording()) {
            Delta delta = rows.plainPuts().deltaOf(key, leaf, old, requestId.isEmpty() ? null : ownAttempt());
            rows.join(delta, state.row());
            return delta;
        }
        return rows.plainPuts()
                .coordinate(key, leaf, old, WriteId.of(requestId, key), ownAttempt())
                .delta();
    }

    KeyWrite writeOf(Key written, Row before) {
        return new KeyWrite(
                ports,
                new KeyWrite.Writer(
                        attempt.own(),
                        attempt.time().get(),
                        EarlyExpiries.endMillis(before, attempt.nowMillis()),
                        ownAttempt(),
                        attempt.mode().has(Requests.Execute.Option.MAY_LACK_EXPIRY)),
                written,
                before);
    }

    @Nullable
    Delta planned(Reply reply, Row popRow, EarlyExpiries early, PopChanges pops) {
        StringPlanner strings = new StringPlanner(
                state,
                edit,
                maxValueBytes,
                ports.history().keeps(key),
                attempt.mode().mayBeRetry());
        strings.preferWholeValue();
        KeyWrite write = pops.addTo(writeOf(key, state.row()));
        if (popKey != null && reply instanceof Reply.Bulk(Bytes taken)) {
            boolean outlivesQueue = Objects.requireNonNull(PopRow.of(popKey)).outlivesQueue();
            write.pendingPop(popKey, popRow).putString(taken, true, outlivesQueue ? 0 : state.expiresMillis());
        } else if (popKey != null) {
            write.pendingPop(popKey, popRow).remove(_ -> true);
        } else if (edit.onlyClears() && pops.areNone() && !LargeCollections.hasHead(state.row())) {
            return write.stageSmallDelete(requestId);
        }
        if (!edit.clears()) {
            early.plan(write, state);
        }
        if (edit.kind() == Kind.LIST) {
            fresh.writeBegins(ports.rows().lastIssued(attempt.own()), isFresh);
        }
        new EditPlanner(state, edit, write, attempt, fresh).plan(strings);
        if (!write.isInline()) {
            return write.stage(requestId);
        } else if (write.inline().isEmpty()) {
            return null;
        }
        Delta delta = write.inlineDelta(requestId);
        if (!edit.elements().isEmpty()
                && delta.leaves().stream().anyMatch(leaf -> delta.events().contains(leaf.dot()))) {
            requireNoAttemptOfFormat5(delta);
        }
        return write.stageInline(delta, requestId);
    }

    /**
     * A node that was upgraded from format 5 of the data folder still has write ids of that format. There, the id
     * of a write of elements also hashes the paths of the written leaves. The first attempt of a retry may be
     * stored under such an id, so that id is checked too.
     */
    private void requireNoAttemptOfFormat5(Delta delta) {
        if (attempt.mode().mayBeRetry()) {
            CommandRunner.requireUnknown(ports, WriteId.ofShape(requestId, delta), key, attempt);
        }
    }

    private OwnAttempt ownAttempt() {
        // A retry gets a high rank (ASKED) if a quorum knows no earlier attempt. It then stays when an attempt of
        // lower rank is removed. A new entry of a list or stream replaces no other write, so it needs no high rank.
        // With one, the entry of a retry would stay even after the entry of the first attempt has been popped.
        boolean isPush = edit.kind() == Kind.LIST || edit.kind() == Kind.STREAM;
        // Replicas usually keep the expired leaves of one attempt while those of another attempt live. That is
        // turned off for a string that is derived from the replica's present value, as by SETBIT, because such a
        // string can differ between attempts.
        boolean mayDiffer = edit.patches() != null || (edit.string() != null && !edit.clears());
        return new OwnAttempt(
                attempt.mode().has(Requests.Execute.Option.HAS_ASKED) && !isPush ? Ranking.ASKED : Ranking.BY_REPLACED,
                0,
                !mayDiffer);
    }
}
