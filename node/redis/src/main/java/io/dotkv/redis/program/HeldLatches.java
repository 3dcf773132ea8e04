package io.dotkv.redis.program;

import static io.dotkv.redis.program.ProgramRun.NEVER;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.LatchRequest.Target;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.RunCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The latches of one program, by two-phase locking. Keys with the same hash tag form a <i>group</i>, whose name is the
 * tag with its braces, such as <code>{user1}</code>. A key without a tag is a group by itself, and is also its name.
 * The program first acquires one latch for each group of the keys that it names. It does so in sorted order, so
 * programs cannot deadlock over these keys. Each key is then latched by the first command on it, so that commands
 * outside of programs have to wait too.
 *
 * <p>A program works in <i>steps</i>, one at a time, such as acquiring the latches of its groups or running some
 * commands. Meanwhile a timer <i>ticks</i>, so that all latches are renewed until the program ends. While a step waits,
 * some ticks also send a <i>probe</i>: a renewal that {@linkplain DeadlockProbe looks for a deadlock}. It leaves a note
 * on the program's latches, and brings back the notes on the latches that the program waits for.
 */
final class HeldLatches {

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The longer interval between the checks (ticks) of a program that waits for the keys that it names. Such a program
     * is usually just queued behind others, and frequent probes by all waiting programs would slow the queue down.
     */
    private static final long PATIENT_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final long RENEW_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS) / 4;

    /** A wait is probed at its second to fifth tick, and then at every fifth, or at each if the ticks are long. */
    private static final int TICKS_OF_PROBE = 5;

    /** How long a user who may not write a key can hold its latch. It is well below the deadline of waiting writers. */
    private static final long READER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long KEY_OVERHEAD_BYTES = 96;
    private static final Reply.Failed GAVE_WAY =
            Reply.Failed.notApplied("The script has met a deadlock over keys that it does not name in KEYS.");
    private static final Reply.Failed DEADLOCK = Reply.Failed.unknown(
            "The script was ended part way by a deadlock with another script. Name all keys in KEYS.");

    private final RunFacts facts;
    private final RunTerms terms;

    /** One key of each group, by the name of the group. */
    private final LinkedHashMap<Bytes, Key> groups = new LinkedHashMap<>();

    /**
     * The keys that commands have latched. A key that is the name of one of the {@link #groups} is left out, because
     * the latch of that group is the latch of the key itself.
     */
    private final LinkedHashSet<Key> keys = new LinkedHashSet<>();

    /** The requests for the latches that the present step has yet to acquire. */
    private List<LatchRequest> untaken = List.of();

    /** How many groups, counted from the last one, are not latched yet. */
    private int untakenGroups;

    private long takenAtMillis;
    private long heldBytes;
    private boolean hasWritten;
    private boolean hasGivenWay;
    private Reply.@Nullable Failed whyReleased;

    private long tickNanos = NEVER;
    private long renewedNanos;
    private long limitNanos = NEVER;
    private String limitError = "";

    /** Whether a call of the present step is under way, which may wait for a latch. */
    private boolean isWaiting;

    private int waitedTicks;

    /** The probe of the present wait. Null until that wait is first probed. */
    private @Nullable DeadlockProbe probe;

    private Maintenance underWay = Maintenance.NONE;
    private boolean isProbeDue;
    private boolean isReleaseDue;

    /** The kind of call that maintains the latches while the steps go on. At most one is under way. */
    private enum Maintenance {
        NONE,
        /** A renewal, or a repeated release. */
        PLAIN,
        PROBE,
        /** The probe of a wait that has ended meanwhile. */
        LATE_PROBE
    }

    HeldLatches(RunFacts facts, RunTerms terms) {
        this.facts = facts;
        this.terms = terms;
    }

    /** Adds the groups of the program. The requests for their latches are then in {@link #untaken}. */
    void addGroups(SortedMap<Bytes, Bytes> keyByGroup, long nowNanos) {
        keyByGroup.forEach((group, key) -> groups.put(group, limitReader(new Key(key), nowNanos)));
        untakenGroups = groups.size();
        untaken = onAll(Action.ACQUIRE, Bytes.EMPTY);
        tickLater(nowNanos);
    }

    /** Adds the keys of commands that are about to run. A command latches its key as it runs. */
    void addKeys(List<Command> commands, long nowNanos) {
        requireHeld();
        commands.forEach(command -> add(command.key(), nowNanos));
        CommandException.unless(
                heldBytes <= terms.maxKeyBytes(),
                "ERR the script or transaction uses too many keys, and was ended part way; give it fewer at once");
    }

    private void add(Key key, long nowNanos) {
        if (!key.equals(groups.get(key.bytes())) && keys.add(key)) {
            heldBytes += KEY_OVERHEAD_BYTES + limitReader(key, nowNanos).bytes().length();
        }
    }

    private Key limitReader(Key key, long nowNanos) {
        if (!facts.mayWrite(key)) {
            endAt(nowNanos + READER_NANOS, "ERR a user who may not write the keys holds them for at most 2 s");
        }
        return key;
    }

    /** The latch requests that must run before the step goes on, at most as many as fit into one call. */
    List<LatchRequest> untaken() {
        return untaken.size() <= RunCommands.MAX_COMMANDS ? untaken : untaken.subList(0, RunCommands.MAX_COMMANDS);
    }

    /** Takes the results of the first {@link #untaken} requests, and throws the first error among them. */
    void taken(List<Executed> results) {
        for (Executed each : results) {
            if (each.reply() instanceof Reply.Failed error) {
                throw new CommandException(error);
            }
        }
        untaken = untaken.subList(results.size(), untaken.size());
        untakenGroups = Math.min(untakenGroups, untaken.size());
        takenAtMillis = results.getLast().reply() instanceof Reply.Int(long millis) ? millis : 0;
    }

    /** The wall time of the replica that granted the last latch; 0 if it is not known. */
    long takenAtMillis() {
        return takenAtMillis;
    }

    /** Notes that the program is about to do something that it must not do twice, so it can no longer give way. */
    void written() {
        requireHeld();
        hasWritten = true;
    }

    boolean hasWritten() {
        return hasWritten;
    }

    /** Sets a time at which the latches are released in any case. Later steps then fail with this error. */
    void endAt(long nanos, String error) {
        requireHeld();
        if (nanos < limitNanos) {
            limitNanos = nanos;
            limitError = error;
        }
    }

    /** If the latches have been released, throws an error that says why. */
    void requireHeld() {
        if (whyReleased != null) {
            throw new CommandException(whyReleased);
        }
    }

    void beginWait() {
        isWaiting = true;
        waitedTicks = 0;
    }

    void endWait() {
        isWaiting = false;
        isProbeDue = false;
        probe = null;
        underWay = underWay == Maintenance.PROBE ? Maintenance.LATE_PROBE : underWay;
    }

    /** Whether the program was ended by a deadlock before it had committed, so that it can run again. */
    boolean hasGivenWay() {
        return hasGivenWay;
    }

    boolean areReleased() {
        return whyReleased != null;
    }

    List<Key> keys() {
        return List.copyOf(keys);
    }

    /**
     * Releases all latches. A renewal that is under way ends first, so that at most one call maintains them.
     *
     * <p>The first latch is released last. The next program waits for that one, and would otherwise take all latches
     * before the commands that wait for the others have had their turn.
     */
    List<ProgramEffect> release(Reply.Failed why) {
        whyReleased = Objects.requireNonNullElse(whyReleased, why);
        limitNanos = NEVER;
        tickNanos = awaitsCommands() ? tickNanos : NEVER;
        isProbeDue = false;
        isReleaseDue = underWay != Maintenance.NONE;
        return isReleaseDue || groups.size() + keys.size() == 0
                ? List.of()
                : List.of(new ProgramEffect.Release(
                        onAll(Action.RELEASE, Bytes.EMPTY).reversed()));
    }

    long alarmNanos() {
        return Math.min(tickNanos, limitNanos);
    }

    /** Handles the timer: releases the latches at their time limit, or else sends a renewal or probe that is due. */
    List<ProgramEffect> rang(long nowNanos) {
        if (nowNanos >= limitNanos) {
            return release(new Reply.Failed(limitError));
        } else if (nowNanos < tickNanos) {
            return List.of();
        }
        tickNanos = NEVER;
        boolean hasWaitedLong = groups.size() + keys.size() > 1 && waitedTicks++ > 0 && isWaiting;
        if (whyReleased != null) {
            // Release again, because the commands that are still under way may latch further keys.
            return maintain(Maintenance.PLAIN, onAll(Action.RELEASE, Bytes.EMPTY));
        } else if (hasWaitedLong && untakenGroups > 1 && facts.hasOldLayout()) {
            // Later programs acquire their latches in another order, and each of them could deadlock with this one.
            hasGivenWay = true;
            return release(GAVE_WAY);
        }
        isProbeDue =
                hasWaitedLong && (isPatient() || waitedTicks <= TICKS_OF_PROBE || waitedTicks % TICKS_OF_PROBE == 0);
        if (nowNanos - renewedNanos >= RENEW_NANOS) {
            renewedNanos = nowNanos;
            List<LatchRequest> all = onAll(Action.RENEW, Bytes.EMPTY);
            if (all.size() > untakenGroups) {
                return maintain(Maintenance.PLAIN, all.subList(0, all.size() - untakenGroups));
            }
        }
        return probeOrRest(nowNanos);
    }

    private List<ProgramEffect> maintain(Maintenance kind, List<LatchRequest> requests) {
        underWay = kind;
        return List.of(new ProgramEffect.Maintain(requests));
    }

    private List<ProgramEffect> probeOrRest(long nowNanos) {
        if (!isProbeDue) {
            tickLater(nowNanos);
            return List.of();
        }
        isProbeDue = false;
        if (probe == null) {
            probe = new DeadlockProbe(facts.nextRandom(), hasWritten);
        }
        return maintain(Maintenance.PROBE, onAll(Action.RENEW, probe.note()));
    }

    private void tickLater(long nowNanos) {
        if (whyReleased == null || awaitsCommands()) {
            tickNanos = nowNanos + (isPatient() ? PATIENT_TICK_NANOS : TICK_NANOS);
        }
    }

    /** Commands go on after a release, whereas the acquiring of groups then ends with its present call. */
    private boolean awaitsCommands() {
        return isWaiting && untakenGroups == 0;
    }

    private boolean isPatient() {
        return !terms.expectsDeadlock() && untakenGroups > 0 && waitedTicks > 0 && whyReleased == null;
    }

    List<ProgramEffect> maintained(List<Reply> replies, long nowNanos) {
        List<ProgramEffect> effects = new ArrayList<>();
        Maintenance ended = underWay;
        underWay = Maintenance.NONE;
        List<Bytes> notes = ended == Maintenance.PLAIN ? List.of() : DeadlockProbe.notesIn(replies);
        if (hasWritten && notes.stream().anyMatch(DeadlockProbe::isOfWriter)) {
            effects.add(new ProgramEffect.RisksDeadlock());
        }
        if (whyReleased != null) {
            effects.addAll(isReleaseDue ? release(whyReleased) : List.of());
        } else if (ended == Maintenance.PROBE && Objects.requireNonNull(probe).mustGiveWay(notes)) {
            hasGivenWay = !hasWritten;
            effects.addAll(release(hasWritten ? DEADLOCK : GAVE_WAY));
        }
        effects.addAll(probeOrRest(nowNanos));
        return effects;
    }

    /** One request for each latch of the program. If a request is lost, its latch ends when its lease expires. */
    private List<LatchRequest> onAll(Action action, Bytes note) {
        List<LatchRequest> requests = new ArrayList<>(groups.size() + keys.size());
        for (Map.Entry<Bytes, Key> group : groups.sequencedEntrySet()) {
            Key key = group.getValue();
            requests.add(
                    new LatchRequest(action, key.bytes().equals(group.getKey()) ? Target.KEY : Target.TAG, key, note));
        }
        keys.forEach(key -> requests.add(new LatchRequest(action, Target.KEY, key, note)));
        return requests;
    }
}
