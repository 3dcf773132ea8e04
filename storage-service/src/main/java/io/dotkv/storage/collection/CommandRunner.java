package io.dotkv.storage.collection;

import com.google.common.primitives.Longs;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.verbs.PendingPop;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.HotRows;
import io.dotkv.storage.replica.write.RollbackLog;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs commands on the keys of one replica, each as one atomic step. */
public final class CommandRunner {

    private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);

    /** A row with up to this many leaves is small enough to be read on the caller's thread. */
    public static final int SMALL_LEAVES = 2 * EditPlanner.INLINE_LEAVES;

    /**
     * The <i>index</i> of a large collection has the number and the order of its element rows. If an index must be
     * rebuilt, a command counts up to this many element rows itself. If more remain, the command is refused.
     */
    private static final int COUNTED_AT_ONCE = 4_096;

    private final CollectionPorts ports;
    private final int maxValueBytes;
    private final int maxElementBytes;
    private final CollectionSweep sweep;
    private final EditWrite.Shared writes;

    /**
     * One attempt of a command.
     *
     * @param time gives the hybrid time of a write
     * @param nowMillis the instant at which the command takes place
     * @param wallMillis the present time, which is later than {@code nowMillis} for the commands of a script or a
     *     transaction
     * @param mayAdd false if the storage is full
     * @param homes null if {@link EarlyExpiries} get no mark
     */
    public record Attempt(
            CommandId id,
            Requests.Execute.Mode mode,
            Actor own,
            Supplier<HybridTime> time,
            long nowMillis,
            long wallMillis,
            boolean mayAdd,
            EarlyExpiries.@Nullable OtherHomes homes,
            long maxReplyBytes) {

        public Attempt(
                CommandId id,
                Requests.Execute.Mode mode,
                Actor own,
                Supplier<HybridTime> time,
                long nowMillis,
                long wallMillis,
                boolean mayAdd) {
            this(id, mode, own, time, nowMillis, wallMillis, mayAdd, null, Long.MAX_VALUE);
        }

        private Attempt atPresent() {
            return new Attempt(id, mode, own, time, wallMillis, wallMillis, mayAdd, homes, maxReplyBytes);
        }
    }

    public CommandRunner(CollectionPorts ports, KeyLimits limits) {
        this.ports = ports;
        this.maxValueBytes = limits.valueBytes();
        this.maxElementBytes = limits.elementBytes();
        this.writes = new EditWrite.Shared(ports, maxValueBytes, new FreshElements());
        this.sweep = new CollectionSweep(ports);
    }

    /** Sets a listener that runs for each element row that is read or staged. It must not use this replica. */
    public void onStep(Runnable listener) {
        ports.indexes().onStep(listener);
    }

    /** Runs a command that does not write, on a row without heads. Any thread. */
    public Reply read(Command command, Row row, CommandId id, long nowMillis) {
        return replyOf(command, new Slot(StoredKey.ofSmall(row, nowMillis), new Edit(), nowMillis, id, maxValueBytes));
    }

    /** Whether the next batch writes a change that a command on this key may have seen: of the key, or of any index. */
    public boolean awaitsBatch(Key key) {
        return isStaged(key) || ports.indexes().isChanged();
    }

    /** The row of a key, including staged changes. */
    public Row row(Key key) {
        return ports.row(key);
    }

    /** Whether the next batch changes the key. */
    public boolean isStaged(Key key) {
        return ports.rows().staging().keys().contains(key);
    }

    /**
     * Makes the next command part of a program that can be undone.
     *
     * <p>Cancels may be outstanding from earlier changes. The delete of a large collection reads no element, so it
     * writes no cancels for the shares that it removes. If a later version of such a share then arrives, its sum still
     * includes the deleted additions, and a cancel has to subtract them. These cancels are staged first, so that they
     * are not undone with the program.
     */
    public void beginUndoable(RollbackLog.Writer program, Actor own) {
        sweep.cancelClearedShares(own);
        ports.rows().staging().rollbackLog().beginWrite(program);
    }

    /**
     * Runs a command, and stages its change.
     *
     * @throws NotServedException if the command cannot run here at present
     */
    public Execution run(Command command, Attempt attempt) {
        return run(command, attempt, null);
    }

    /**
     * The same for a command of a batch or program, whose change may be folded instead.
     *
     * @throws OpenKeys.MustSealException if the command has to run again after a {@link #seal}
     */
    public Execution run(Command command, Attempt attempt, @Nullable OpenKeys keys) {
        HotRows hot = ports.rows().hotRows();
        // Rows that scripts read are cached: the next script of a job queue reads what this one has written.
        hot.keepEveryRead(attempt.mode.isUndoable());
        try {
            Execution execution = stage(command, attempt, keys);
            if (keys != null) {
                keys.ran(command, execution);
            }
            return execution;
        } finally {
            hot.keepEveryRead(false);
        }
    }

    /**
     * Stages the net edit of an open key. Returns null if that changes nothing.
     *
     * @throws NotServedException if nothing could be staged. The key then stays open
     */
    public @Nullable Delta seal(Key key, OpenKeys keys) {
        OpenKey open = Objects.requireNonNull(keys.get(key));
        Attempt attempt = open.attempt();
        ports.rows().hotRows().keepEveryRead(attempt.mode.isUndoable());
        try (StoredKey state = open(key, attempt)) {
            Edit edit = open.editFor(state);
            Delta delta = edit.isEmpty()
                    ? null
                    : new EditWrite(writes, key, state, edit, attempt)
                            .planned(Reply.OK, Row.EMPTY, EarlyExpiries.NONE, PopChanges.NONE);
            keys.sealed(key);
            return delta;
        } finally {
            ports.rows().hotRows().keepEveryRead(false);
        }
    }

    private boolean mayFold(Command command, Attempt attempt, OpenKeys keys) {
        return attempt.mode.has(Requests.Execute.Option.FOLDS)
                && keys.hasRoom()
                && attempt.mode.retries() == Requests.Execute.Retries.NONE
                && attempt.mayAdd
                && PendingPop.rowOf(command) == null
                && !ports.history().keeps(command.key());
    }

    private Execution stage(Command command, Attempt attempt, @Nullable OpenKeys keys) {
        sweep.cancelClearedShares(attempt.own);
        ports.indexes().trim();
        Key key = command.key();
        requireUnknown(ports, requestIdOf(command, attempt), key, attempt);
        OpenKey open = keys == null ? null : keys.get(key);
        if (keys != null && open != null && !mayFold(command, attempt, keys)) {
            throw new OpenKeys.MustSealException();
        }
        Edit edit = new Edit();
        StoredKey state = open(key, attempt);
        Key popKey = PendingPop.rowOf(command);
        Row popRow = popKey == null ? Row.EMPTY : ports.row(popKey);
        boolean isPending =
                popKey != null && !popRow.liveAt(attempt.nowMillis).leaves().isEmpty();
        try {
            Reply reply;
            EarlyExpiries early;
            try (state) {
                reply = replyOf(
                        isPending ? PendingPop.with(command, popRow.leaves().getFirst()) : command,
                        new Slot(
                                open == null ? state : open.over(state),
                                edit,
                                attempt.nowMillis,
                                attempt.id,
                                maxValueBytes,
                                Slot.writerOf(attempt.own)));
                if (!(reply instanceof Reply.Failed) && command.sizeBytes() > maxElementBytes) {
                    requireMemoryFor(edit);
                }
                ReplyLimit.require(reply, attempt.maxReplyBytes);
                Execution onOpenKey = keys != null && (open != null || mayFold(command, attempt, keys))
                        ? keys.take(command, reply, state, edit, attempt)
                        : null;
                if (onOpenKey != null) {
                    return onOpenKey;
                }
                early = EarlyExpiries.of(state, edit, attempt.homes);
            }
            boolean changesNothing = reply instanceof Reply.Failed || edit.isEmpty();
            PopChanges pops = reply instanceof Reply.Failed
                    ? PopChanges.NONE
                    : PopChanges.of(ports, command, edit, attempt.nowMillis);
            Delta endMark = changesNothing && !isPending && !early.areNone()
                    ? pops.addTo(new EditWrite(writes, command, state, edit, attempt).writeOf(key, state.row()))
                            .stageEndMark(early.markMillis())
                    : null;
            if (command.verb().equals(Verbs.VERSION) && reply instanceof Reply.Bulk(Bytes version)) {
                long stamp = ports.rows().staging().stamps().of(key, attempt.id.high());
                reply = Reply.of(version.concat(Bytes.wrap(Longs.toByteArray(stamp))));
            }
            if (popKey != null && isPending && edit.isEmpty() && endsPop(command, reply)) {
                // The queue gets no event, which would end a WATCH of it.
                String requestId = requestIdOf(command, attempt);
                Delta delta = new EditWrite(writes, command, state, edit, attempt)
                        .writeOf(popKey, popRow)
                        .stageSmallDelete(requestId);
                return Execution.staged(reply, Executed.Effect.NONE, delta, requestId);
            }
            if (endMark != null) {
                return Execution.staged(reply, Executed.Effect.NONE, endMark, "");
            } else if (changesNothing && !pops.areNone()) {
                // Here too, the queue gets no event.
                Key first = pops.records().firstEntry().getKey();
                KeyWrite write = new EditWrite(writes, command, state, edit, attempt).writeOf(first, ports.row(first));
                String requestId = requestIdOf(command, attempt);
                return Execution.staged(
                        reply, Executed.Effect.NONE, pops.addTo(write).stage(requestId), requestId);
            } else if (changesNothing) {
                return Execution.unchanged(reply);
            }
            return renewsTooLate(edit, state, attempt)
                    ? stage(command, attempt.atPresent(), keys)
                    : new EditWrite(writes, command, state, edit, attempt).stage(reply, popRow, early, pops);
        } catch (CommandException e) {
            return Execution.unchanged(e.reply());
        } catch (LargeCollection.StaleIndexException e) {
            e.index.recount();
            ports.indexes().touched(e.index);
            throw beingCounted();
        }
    }

    /** An element is one row, of which even its removal keeps several copies in memory. */
    private void requireMemoryFor(Edit edit) {
        for (Edit.Change change : edit.elements().sequencedValues()) {
            Element after = change.after();
            if (after != null && after.value().length() > maxElementBytes) {
                throw new CommandException(
                        Slot.TOO_LARGE + maxElementBytes + " bytes); a node with more --memory-mib takes up to 16 MiB");
            }
        }
    }

    private static boolean endsPop(Command command, Reply reply) {
        return PendingPop.isEndedBy(command) && !(reply instanceof Reply.Failed);
    }

    /**
     * Whether an edit renews a value that has expired some time ago by the wall clock, though not at the instant of its
     * program. Other replicas free an expired value after a grace period, and the renewal would then be lost.
     */
    private static boolean renewsTooLate(Edit edit, StoredKey state, Attempt attempt) {
        long safeMillis = attempt.wallMillis - ExpiryIndex.GRACE_MILLIS / 2;
        if (attempt.nowMillis >= safeMillis || edit.clears()) {
            return false;
        }
        LongStream ofFields = edit.elements().sequencedEntrySet().stream()
                .filter(each -> each.getValue() instanceof Edit.Expire)
                .mapToLong(each -> Objects.requireNonNull(state.element(Kind.HASH, each.getKey()))
                        .expiresMillis());
        LongStream ofKey = edit.expiry().stream().map(_ -> state.expiresMillis());
        return LongStream.concat(ofKey, ofFields).anyMatch(millis -> millis != 0 && millis < safeMillis);
    }

    /** A verb stages nothing, so a bug in a verb fails only its command, and does not stop the shard. */
    private static Reply replyOf(Command command, Slot slot) {
        try {
            return command.run(slot);
        } catch (NotServedException
                | LargeCollection.StaleIndexException
                | OpenKeys.MustSealException
                | EngineException e) {
            throw e;
        } catch (RuntimeException e) {
            LOG.error(
                    "The command {} failed, and has changed nothing.",
                    command.verb().name(),
                    e);
            return new Reply.Failed("ERR internal error; nothing was changed. See the log of the key's replica");
        }
    }

    static String requestIdOf(Command command, Attempt attempt) {
        return attempt.mode.storesWriteIds() && command.verb().writes() ? attempt.id.toString() : "";
    }

    private StoredKey open(Key key, Attempt attempt) {
        return new StoredKey(
                () -> rowOf(key, attempt),
                kind -> large(key, kind, attempt),
                ports.rows().clock(),
                attempt.nowMillis);
    }

    private Row rowOf(Key key, Attempt attempt) {
        Row row = ports.row(key);
        for (Leaf leaf : row.leaves()) {
            if (LargeCollections.headOf(leaf) != null
                    && !attempt.mode.has(Requests.Execute.Option.ACCEPTS_LAG)
                    && lacksEvents(
                            LargeCollections.clocksOf(List.of(leaf)),
                            attempt.mode.has(Requests.Execute.Option.LOCAL))) {
                throw new NotServedException(
                        Refusal.Reason.NOT_VOTING,
                        Refusal.Cause.MAY_LACK_ELEMENTS,
                        "the replica may lack elements of the key");
            }
        }
        return row;
    }

    /**
     * Whether the replica lacks some of these events. Events of other regions are always on their way, so a local
     * command does not wait for them.
     */
    private boolean lacksEvents(DotSet wanted, boolean isLocal) {
        DotSet clock = ports.rows().clock();
        if (clock.containsAll(wanted)) {
            return false;
        }
        DotSet missing = wanted.minus(clock);
        return !isLocal
                || Stream.concat(missing.floors().stream(), missing.actors().stream())
                        .anyMatch(actor -> !ports.peers().isFar(actor.node()));
    }

    private @Nullable LargeCollection large(Key key, Kind kind, Attempt attempt) {
        ElementIndex index = ports.indexes().of(new ElementRows(key, kind));
        if (LargeCollections.isPastDeadline(index.controlRow(ports), attempt.nowMillis)
                && LargeCollections.decidingHeads(ports.row(key), kind).isEmpty()) {
            return null;
        }
        if (!index.isCounted()) {
            index.count(ports.rows(), COUNTED_AT_ONCE, _ -> {});
            ports.indexes().touched(index);
        }
        if (!index.isCounted()) {
            throw beingCounted();
        }
        return new LargeCollection(ports, index, index.hasExpiring() ? ports.row(key) : Row.EMPTY, attempt.nowMillis);
    }

    private static NotServedException beingCounted() {
        return new NotServedException(
                Refusal.Reason.OVERLOADED,
                Refusal.Cause.INDEX_BEING_COUNTED,
                "the elements of the key are being counted again");
    }

    /**
     * Refuses a command if another attempt of it was applied here. Two kinds of calls are checked:
     *
     * <ul>
     *   <li>A call that may be a retry ({@code mayBeRetry}).
     *   <li>A first attempt that another node has sent. {@code keepsReplies} is true for such a call, because its
     *       sender can lose the answer and retry. If the sender has retried at another replica, the delta of that retry
     *       may have arrived here before the first attempt.
     * </ul>
     */
    static void requireUnknown(CollectionPorts ports, String requestId, Key key, Attempt attempt) {
        WriteId name = attempt.mode.mayBeRetry() || attempt.mode.keepsReplies() ? WriteId.of(requestId, key) : null;
        if (name != null && ports.rows().writes().known(name, ports.rows().clock()) != null) {
            throw new NotServedException(
                    Refusal.Reason.CONDITION_FAILED,
                    Refusal.Cause.ALREADY_APPLIED,
                    "an earlier attempt was applied, and its reply is not known here");
        }
    }
}
