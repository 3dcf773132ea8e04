package io.dotkv.redis.program;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Removal;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One run of a program in an available database, under its {@link HeldLatches}. Its commands only stage their changes.
 * The run waits for disks and other replicas once, at its end, and keeps its latches until then. After a fault, all
 * further steps fail and the run ends without a commit, so its changes are undone. Until it commits, it can therefore
 * give way in a deadlock.
 *
 * <p>An <i>atomic</i> run has one home. It commits once whatever its size, because it <i>spills</i> its changes to the
 * disk of that home. Where that is not possible, it commits whenever its memory is full. Any other run has a part at
 * each home, and a fault during its commit can leave only some parts. Such a script's removals of elements, as by
 * {@code LPOP}, are {@linkplain PostponedRemovals postponed}: the script gets the reply at once, but the elements are
 * removed after its other changes, with a second commit. So if it moves an element to another key, a fault can leave
 * the element in both keys, but cannot lose it.
 *
 * <p>The run takes one {@link ProgramStep} at a time, and turns it into an agenda of tasks. It does the tasks in order
 * until a task has a {@link ProgramEffect}, which is something that the caller must do, such as to send commands. The
 * run goes on when the caller reports the result. The step ends when its agenda is empty, or at the first error. After
 * each call that returns effects, the caller sets a timer for {@link #alarmNanos}. Times in nanoseconds count from the
 * start of the run.
 *
 * <p>One thread at a time.
 */
public final class ProgramRun {

    /** The time of an alarm that is not set. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The error for a step that is asked for after the run has ended. */
    public static final String ENDED = "ERR the script or transaction has ended";

    /**
     * How long after its start a program that lists keys, as with {@code KEYS}, loses its latches. It equals the time
     * limit of a script. Outside a program, a listing may take much longer.
     */
    private static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(30);

    private enum Task {
        ACQUIRE_COMMON_LATCH,
        ADD_GROUPS,
        /** Ends the atomic mode if a command of the step has another home than the program. */
        CHECK_HOME,
        /** Commits if too many changes, notices of changes or published messages wait in memory. */
        MAKE_ROOM,
        /**
         * Picks the postponed removals that must be carried out now, because a command of the step is on the same key
         * and depends on them.
         */
        TAKE_SEEN_REMOVALS,
        ADD_KEYS,
        /** Acquires the latches of the groups. */
        HOLD,
        /** Asks the replica which elements the step's command would remove, so that the removal can be postponed. */
        PLAN,
        SEND,
        /** Stages the postponed removals that were picked to be carried out now. */
        REMOVE,
        SPILL,
        COMMIT,
        ANNOUNCE,
        FAIL
    }

    private final RunTerms terms;
    private final RunFacts facts;
    private final HeldLatches latches;
    private final UncommittedChanges uncommitted;
    private final PostponedRemovals removals = new PostponedRemovals();
    private final ArrayDeque<Task> agenda = new ArrayDeque<>();
    private @Nullable CommonLatch commonLatch;
    private long instantMillis;

    private @Nullable ProgramStep step;

    /** The task that was begun last. */
    private @Nullable Task task;

    private List<Executed> results = List.of();

    /** The error of a failed step. It fails all later steps, even if the script catches it. */
    private Reply.@Nullable Failed fatalError;

    private boolean maySpill = true;
    private boolean hasSpilled;
    private boolean hasLongCommand;
    private boolean hasLeftItsHome;
    private boolean isShared;
    private boolean needsOwnRun;

    /**
     * Whether a commit has succeeded, or a commit before the end of the run has begun. The run can then no longer be
     * undone.
     */
    private boolean hasCommitted;

    /** Whether only the commit of the present step, which has not succeeded yet, has set {@link #hasCommitted}. */
    private boolean isFirstCommit;

    public ProgramRun(RunTerms terms, RunFacts facts) {
        this.terms = terms;
        this.facts = facts;
        this.latches = new HeldLatches(facts, terms);
        this.uncommitted = new UncommittedChanges(terms.isAtomic());
        this.instantMillis = terms.instantMillis();
    }

    /** Begins a step. The step before it must have ended. */
    public List<ProgramEffect> start(ProgramStep next, long nowNanos) {
        step = next;
        task = null;
        isFirstCommit = false;
        results = List.of();
        List<ProgramEffect> before =
                next instanceof ProgramStep.Finish && commonLatch != null ? commonLatch.end() : List.of();
        try {
            if (fatalError == null) {
                fillAgenda(next);
            } else {
                uncommitted.undo();
                doNext(Task.ANNOUNCE, Task.FAIL);
            }
        } catch (CommandException e) {
            return both(before, failed(e));
        }
        return both(before, proceed(nowNanos));
    }

    private void fillAgenda(ProgramStep next) {
        switch (next) {
            case ProgramStep.Begin _ -> doNext(Task.ACQUIRE_COMMON_LATCH, Task.ADD_GROUPS, Task.HOLD);
            case ProgramStep.Run _ ->
                doNext(
                        Task.CHECK_HOME,
                        Task.MAKE_ROOM,
                        Task.ACQUIRE_COMMON_LATCH,
                        Task.TAKE_SEEN_REMOVALS,
                        Task.ADD_KEYS);
            case ProgramStep.CommitSoFar _ -> commitMidway();
            case ProgramStep.Spill _ -> {
                requireOwnRun();
                latches.requireHeld();
                doNext(Task.SPILL);
            }
            case ProgramStep.Barrier _ -> {
                if (!isAtomic()) {
                    doNext(Task.COMMIT);
                }
            }
            case ProgramStep.Finish(Reply reply) -> finish(reply);
        }
    }

    private void doNext(Task... tasks) {
        for (int at = tasks.length - 1; at >= 0; at--) {
            agenda.addFirst(tasks[at]);
        }
    }

    /** Notes that the run is shared by several scripts. It then commits only at its end, and stays atomic. */
    public void share() {
        isShared = true;
    }

    private void requireOwnRun() {
        if (isShared) {
            needsOwnRun = true;
            throw new CommandException(Reply.Failed.notApplied("The script cannot share its commit."));
        }
    }

    /** Whether the last script of a shared run needs several commits, or several homes. */
    public boolean needsOwnRun() {
        return needsOwnRun;
    }

    /** Whether a step has failed, so that the run will not commit. */
    public boolean hasFailed() {
        return fatalError != null;
    }

    /** Whether the changes so far leave nearly all room of a commit to a further script. */
    public boolean isSmall() {
        return uncommitted.staged().isSmall();
    }

    private void commitMidway() {
        requireOwnRun();
        latches.written();
        isFirstCommit = !hasCommitted && step instanceof ProgramStep.CommitSoFar;
        hasCommitted = true;
        doNext(Task.COMMIT, Task.ANNOUNCE);
        removeNext(removals.takeAll());
    }

    private void finish(Reply reply) {
        if (!latches.hasGivenWay() && !Reply.isFault(reply)) {
            doNext(Task.COMMIT, Task.ANNOUNCE);
            removeNext(removals.takeAll());
        } else if (hasCommitted) {
            uncommitted.undo();
            doNext(Task.ANNOUNCE);
        }
    }

    private boolean isAtomic() {
        return uncommitted.staged().isAtomic();
    }

    /**
     * Stages these removals next. If the removals could survive a fault that loses earlier changes, those changes are
     * committed first.
     */
    private void removeNext(List<Command> due) {
        if (!due.isEmpty()) {
            doNext(Task.REMOVE);
            if (uncommitted.canBeOvertakenBy(due)) {
                doNext(Task.COMMIT);
            }
        }
    }

    private List<ProgramEffect> proceed(long nowNanos) {
        try {
            while (!agenda.isEmpty()) {
                task = agenda.removeFirst();
                ProgramEffect effect = begin(task, nowNanos);
                if (effect != null) {
                    return List.of(effect);
                }
            }
        } catch (CommandException e) {
            return failed(e);
        }
        return endStep(new ProgramEffect.Answer(results));
    }

    /** Begins a task, and returns the effect that it waits for. Null if the task is done at once. */
    private @Nullable ProgramEffect begin(Task next, long nowNanos) {
        return switch (next) {
            case ACQUIRE_COMMON_LATCH -> acquireCommonLatch(nowNanos);
            case ADD_GROUPS -> {
                latches.addGroups(((ProgramStep.Begin) Objects.requireNonNull(step)).keyByGroup(), nowNanos);
                yield null;
            }
            case CHECK_HOME -> {
                checkHome();
                yield null;
            }
            case MAKE_ROOM -> {
                makeRoom();
                yield null;
            }
            case TAKE_SEEN_REMOVALS -> {
                removeNext(removals.takeBefore(run().commands()));
                yield null;
            }
            case ADD_KEYS -> {
                addKeys(run().commands(), nowNanos);
                yield null;
            }
            case HOLD ->
                latches.untaken().isEmpty() ? null : awaited(new ProgramEffect.Send(latches.untaken(), 0, null));
            case PLAN -> stage(List.of(Removal.planOf(run().commands().getFirst())));
            case SEND -> stage(run().commands());
            case REMOVE -> stage(removals.due());
            case SPILL -> new ProgramEffect.Spill(uncommitted.staged());
            case COMMIT -> {
                ProgramEffect commit = uncommitted.commit();
                if (commit != null) {
                    latches.written();
                }
                yield commit;
            }
            case ANNOUNCE -> uncommitted.announce();
            case FAIL -> throw new CommandException(Objects.requireNonNull(fatalError));
        };
    }

    private ProgramStep.Run run() {
        return (ProgramStep.Run) Objects.requireNonNull(step);
    }

    /**
     * Asks for the common latch, if the run needs it. A user who may not write does not get it, and so cannot hold up
     * the scripts of others.
     */
    private @Nullable ProgramEffect acquireCommonLatch(long nowNanos) {
        Key key = terms.takesCommonLatch() && commonLatch == null ? firstKey() : null;
        if (key == null || !facts.mayWrite(key)) {
            return null;
        }
        commonLatch = new CommonLatch(key, nowNanos);
        return commonLatch.take();
    }

    private @Nullable Key firstKey() {
        if (step instanceof ProgramStep.Begin(var groups)) {
            return groups.isEmpty() ? null : new Key(groups.firstEntry().getValue());
        }
        return run().commands().getFirst().key();
    }

    /** A run that has written begins again if it can, so that its removals come last. */
    private void checkHome() {
        if (!isAtomic() || facts.areAtHome(run().commands())) {
            return;
        }
        requireOwnRun();
        if (uncommitted.staged().isEmpty()) {
            uncommitted.allowParts();
        } else if (hasCommitted) {
            doNext(Task.COMMIT, Task.CHECK_HOME);
        } else {
            hasLeftItsHome = true;
            throw new CommandException(Reply.Failed.notApplied("The script has reached a key at another node."));
        }
    }

    /** Whether the changes so far are committed before the next command, unless that only asks for a version. */
    public boolean isFull() {
        StagedWrites staged = uncommitted.staged();
        return !uncommitted.hasRoomForAnnouncements() || staged.isFull() || (!maySpill && staged.hasSpilled());
    }

    /** Whether the run makes room by spills, and not by commits. */
    public boolean spills() {
        return maySpill && isAtomic();
    }

    public void neverSpill() {
        maySpill = false;
    }

    public boolean hasSpilled() {
        return hasSpilled;
    }

    /** Notes that a long command has made a change, and will probably make many more. */
    public void expectMore() {
        hasLongCommand = true;
    }

    /**
     * Whether a {@link ProgramStep.Spill} has to precede the next commands. A run that is known to be large spills
     * often, because a replica applies each segment in one piece.
     *
     * @param mostWrites at so many writes in memory, a run of its own spills in any case
     */
    public boolean needsSpill(int mostWrites) {
        StagedWrites staged = uncommitted.staged();
        boolean isDue = hasLongCommand ? !staged.isSmall() : hasSpilled ? staged.isQuarterFull() : staged.isFull();
        return (isDue || (!isShared && staged.size() >= mostWrites)) && spills() && !hasFailed();
    }

    /** @param mayGoOn false if the run has to commit from now on */
    public List<ProgramEffect> spilled(boolean mayGoOn, long nowNanos) {
        maySpill = mayGoOn;
        hasSpilled |= uncommitted.staged().hasSpilled();
        return proceed(nowNanos);
    }

    /** The wall time at which the commands take place; 0 if it is not chosen yet. */
    public long instantMillis() {
        return instantMillis;
    }

    /** How long after its instant the run has got its latches, by the clock of the home if that is known. */
    public long latenessMillis() {
        return (latches.takenAtMillis() != 0 ? latches.takenAtMillis() : facts.wallMillis()) - instantMillis;
    }

    private void makeRoom() {
        if (!isFull() || run().commands().stream().allMatch(each -> each.verb().equals(Verbs.VERSION))) {
            return;
        } else if (!uncommitted.hasRoomForAnnouncements()) {
            commitMidway();
        } else {
            requireOwnRun();
            doNext(Task.COMMIT);
        }
    }

    private void addKeys(List<Command> commands, long nowNanos) {
        latches.addKeys(commands, nowNanos);
        doNext(commands.size() == 1 && postpones(commands.getFirst()) ? Task.PLAN : Task.SEND);
    }

    /** Whether this command is a removal that would be {@linkplain PostponedRemovals postponed}. */
    public boolean postpones(Command command) {
        return terms.isScript()
                && !isAtomic()
                && Removal.canPlan(command)
                && removals.hasRoom()
                && facts.mayPlanRemoval(command.key());
    }

    /**
     * Sends commands. All commands of a program run at one wall time. If possible, that time comes from the replica's
     * clock, because commands outside of programs use that clock too.
     */
    private ProgramEffect stage(List<Command> commands) {
        latches.requireHeld();
        if (instantMillis == 0) {
            instantMillis = latches.takenAtMillis() != 0 ? latches.takenAtMillis() : facts.wallMillis();
        }
        return awaited(new ProgramEffect.Send(commands, instantMillis, uncommitted.staged()));
    }

    private ProgramEffect awaited(ProgramEffect.Send send) {
        latches.beginWait();
        return send;
    }

    /**
     * Takes the results of a {@link ProgramEffect.Send}, which may have stopped early. The step fails if the latches
     * were released meanwhile.
     */
    public List<ProgramEffect> executed(List<Executed> some, long nowNanos) {
        latches.endWait();
        try {
            if (task == Task.SEND) {
                sent(run(), some);
            } else if (task == Task.PLAN) {
                planned(run(), some);
            }
            latches.requireHeld();
            if (task == Task.HOLD) {
                latches.taken(some);
                doNext(Task.HOLD);
            } else if (task == Task.REMOVE && !removals.carriedOut(some)) {
                doNext(Task.REMOVE);
            }
        } catch (CommandException e) {
            return failed(e);
        }
        return proceed(nowNanos);
    }

    private void sent(ProgramStep.Run run, List<Executed> some) {
        results = removals.corrected(run.commands(), some);
        for (int at = 0; at < results.size(); at++) {
            if (results.get(at).effect() != Executed.Effect.NONE) {
                Command command = run.commands().get(at);
                uncommitted.changed(command.key(), facts.changeOf(command, results.get(at), run.origin()));
            }
            requireNoFault(results.get(at).reply());
        }
    }

    private static void requireNoFault(Reply reply) {
        if (Reply.isFault(reply)) {
            throw new CommandException(undone((Reply.Failed) reply));
        }
    }

    /**
     * The error of a run that has met a fault. A write with an unknown outcome is undone with the others, so
     * "unknown" becomes "not applied". The reason in parentheses at the end of the original text is kept.
     */
    private static Reply.Failed undone(Reply.Failed fault) {
        return fault.cause() == Reply.Cause.UNKNOWN
                ? Reply.Failed.notApplied("A replica has not answered a write, so the writes were undone. "
                        + fault.text().substring(Math.max(0, fault.text().lastIndexOf('('))))
                : fault;
    }

    /**
     * Takes the reply that says what a command would remove, and postpones that removal. If the removal is too large to
     * be postponed, the command runs at once.
     */
    private void planned(ProgramStep.Run run, List<Executed> plan) {
        Command command = run.commands().getFirst();
        Reply reply = plan.getFirst().reply();
        Removal removal = Removal.of(command, reply);
        if (removal != null) {
            results = List.of(removal.executed());
            if (!removal.names().isEmpty()) {
                removals.add(command.key(), removal);
                uncommitted.planned(facts.changeOf(command, removal.executed(), run.origin()));
            }
        } else if (reply instanceof Reply.Failed) {
            results = plan;
            requireNoFault(reply);
        } else {
            doNext(Task.SEND);
        }
    }

    /** @param copies the least number of replicas that have confirmed one of the changes */
    public List<ProgramEffect> committed(int copies, long nowNanos) {
        uncommitted.committed(copies);
        isFirstCommit = false;
        hasCommitted = true;
        return proceed(nowNanos);
    }

    public List<ProgramEffect> announced(long nowNanos) {
        return proceed(nowNanos);
    }

    public List<ProgramEffect> commonLatchAcquired(long nowNanos) {
        CommonLatch own = Objects.requireNonNull(commonLatch);
        return both(own.taken(), own.stopWaiting() ? proceed(nowNanos) : List.of());
    }

    /** Fails the present step, because the effect that the step waits for has failed with this error reply. */
    public List<ProgramEffect> failed(Reply.Failed error) {
        latches.endWait();
        agenda.clear();
        hasCommitted &= !(isFirstCommit && task == Task.COMMIT && error.cause() == Reply.Cause.NOT_APPLIED);
        fatalError = error;
        return endStep(new ProgramEffect.Fail(error));
    }

    private List<ProgramEffect> failed(CommandException error) {
        return failed(error.reply());
    }

    private List<ProgramEffect> endStep(ProgramEffect end) {
        return both(
                step instanceof ProgramStep.Finish ? latches.release(new Reply.Failed(ENDED)) : List.of(),
                List.of(end));
    }

    /** The time at which the caller must call {@link #rang}, or {@link #NEVER}. */
    public long alarmNanos() {
        return Math.min(latches.alarmNanos(), commonLatch == null ? NEVER : commonLatch.alarmNanos());
    }

    public List<ProgramEffect> rang(long nowNanos) {
        return commonLatch != null && nowNanos >= commonLatch.alarmNanos() && commonLatch.stopWaiting()
                ? proceed(nowNanos)
                : latches.rang(nowNanos);
    }

    /** Takes the replies to a {@link ProgramEffect.Maintain}, when all its requests have ended. */
    public List<ProgramEffect> maintained(List<Reply> replies, long nowNanos) {
        return latches.maintained(replies, nowNanos);
    }

    /**
     * Keeps a published message or the notice of a change until the changes so far are durable. False if there is no
     * room for it.
     */
    public boolean holdBack(Announcement announcement, long sizeBytes) {
        boolean hasRoom = uncommitted.hasRoomForAnnouncements();
        if (hasRoom) {
            uncommitted.holdBack(announcement, sizeBytes);
        }
        return hasRoom;
    }

    /**
     * Notes that the program lists the keys of a database, and limits how long it may hold its latches.
     *
     * @throws CommandException if its latches have been released
     */
    public void lists() {
        latches.endAt(LISTING_NANOS, "ERR a script or transaction that lists keys has at most 30 s: use SCAN");
    }

    /** Whether the program can run again, since it has ended without a change, as after a deadlock. */
    public boolean hasGivenWay() {
        return hasLeftItsHome || needsOwnRun || latches.hasGivenWay() || wasGivenUp();
    }

    /** Whether the run has released its latches. The caller must then stop the acquiring of further ones. */
    public boolean hasReleased() {
        return latches.areReleased();
    }

    /** Whether the run has given way because a node with its writes could not run its next command. */
    public boolean wasGivenUp() {
        return !hasCommitted && hasLostWrites();
    }

    /** Whether a node with writes since the last commit could not run the next command. */
    public boolean hasLostWrites() {
        return uncommitted.staged().givenUpAt() != null;
    }

    /** Whether the run has given way because it cannot be atomic. */
    public boolean hasLeftItsHome() {
        return hasLeftItsHome;
    }

    /**
     * Notes that the node has stopped a script before its end. If the run can be undone, its further steps fail, so it
     * is not committed.
     */
    public void cutShort(String error) {
        fatalError = fatalError == null && isUndoable() ? new Reply.Failed(error) : fatalError;
    }

    /** Whether a fault would undo all that the commands have done so far. */
    public boolean isUndoable() {
        return !hasCommitted;
    }

    /** Whether a commit has begun, whatever its outcome. */
    public boolean mayHaveCommitted() {
        return latches.hasWritten();
    }

    /** The keys with changes since the last commit; null unless the run is atomic, not shared, and has not failed. */
    public @Nullable List<Key> uncommittedKeys() {
        return isAtomic() && !isShared && !hasFailed() ? uncommitted.writtenKeys() : null;
    }

    /** The keys that commands have latched. */
    public List<Key> keys() {
        return latches.keys();
    }

    private static List<ProgramEffect> both(List<ProgramEffect> first, List<ProgramEffect> second) {
        if (first.isEmpty()) {
            return second;
        }
        List<ProgramEffect> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
