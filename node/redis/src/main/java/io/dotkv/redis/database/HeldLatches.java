package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Removal;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latches of one program in database 0, by two-phase locking. It takes those of its groups first, in their order,
 * so programs cannot deadlock over the keys that they name. Each key is then latched by the first command on it, which
 * keeps single commands out. All are renewed until the program ends. While a step waits, the renewals also
 * {@linkplain DeadlockProbe look for a deadlock}.
 *
 * <p>The steps follow each other, on any thread. The timers run on the caller's scheduler. No call is made under the
 * lock.
 */
final class HeldLatches {

    private static final long TICK_MILLIS = 20;

    /** Most waits for named keys are only a queue, which the probes of all its members would slow down. */
    private static final long PATIENT_TICK_MILLIS = 400;

    private static final long RENEW_NANOS = TimeUnit.MILLISECONDS.toNanos(RunCommands.LATCH_MILLIS) / 4;

    /** A wait is probed at each of so many ticks, and then only once in so many. */
    private static final int TICKS_OF_PROBE = 5;

    /** Well below the deadline of the writers that wait. */
    private static final long READER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long MAX_BYTES = 16 << 20;
    private static final long KEY_OVERHEAD_BYTES = 96;
    private static final String GAVE_WAY =
            Errors.NOT_APPLIED + " The script has met a deadlock over keys that it does not name in KEYS.";
    private static final String DEADLOCK =
            Errors.UNKNOWN + " The script was ended part way by a deadlock with another script. Name all keys in KEYS.";

    private final CommandSender sender;
    private final Requester caller;
    private final boolean expectsDeadlock;
    private final Runnable onEntangled;

    /** One key of each group, by the name of the group. */
    private final LinkedHashMap<Bytes, Key> groups = new LinkedHashMap<>();

    /** Without those that are the name of one of these groups. */
    private final LinkedHashSet<Key> keys = new LinkedHashSet<>();

    private final Map<String, Scheduler.Cancellable> limits = new TreeMap<>();
    private Scheduler.Cancellable timer = () -> {};
    private volatile CompletionStage<?> renewal = CompletableFuture.completedFuture(null);
    private volatile long takenAtMillis;
    private volatile @Nullable String whyReleased;
    private @Nullable DeadlockProbe waiting;

    /** How many of the last groups it is still asking for. */
    private volatile int untakenGroups;

    private long heldBytes;
    private long renewedNanos;
    private int waitedTicks;
    private boolean hasWritten;
    private boolean hasGivenWay;

    /**
     * @param expectsDeadlock whether it looks for a deadlock at once while it waits for its groups
     * @param onEntangled is told when the program has written, and waits for another that has written and waits too
     */
    HeldLatches(CommandSender sender, boolean expectsDeadlock, Runnable onEntangled) {
        this.expectsDeadlock = expectsDeadlock;
        this.sender = sender;
        this.caller = sender.caller();
        this.onEntangled = onEntangled;
        this.renewedNanos = sender.databases().clock().monotonicNanos();
    }

    /** Takes the latches of the groups, with one call for each replica. Fails with a {@link CommandException}. */
    CompletionStage<Void> take(SortedMap<Bytes, Bytes> keyByGroup) {
        synchronized (this) {
            keyByGroup.forEach((group, key) -> groups.put(group, limitReader(KeyNames.checked(key))));
            untakenGroups = groups.size();
            tickLater();
        }
        return hold(onAll(Verbs.HOLD, Verbs.HOLD_TAG));
    }

    private CompletionStage<Void> hold(List<Command> commands) {
        return commands.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : whileHeld(sender.send(commands, 0, null)).thenCompose(held -> {
                    held.forEach(each -> Errors.orThrow(each.reply()));
                    untakenGroups = Math.min(untakenGroups, commands.size() - held.size());
                    // A replica of format 4 may reply OK.
                    takenAtMillis = held.getLast().reply() instanceof Reply.Int(long millis) ? millis : 0;
                    return hold(commands.subList(held.size(), commands.size()));
                });
    }

    /** The wall time of the replica that gave the last latch; 0 if it is not known. */
    long takenAtMillis() {
        return takenAtMillis;
    }

    /**
     * Runs a step of the program, which latches the keys of its commands. A write that has been sent cannot be taken
     * back. So the first write waits for keys outside the groups beforehand, while the program can still give way.
     */
    <T> CompletionStage<T> step(List<Command> commands, Supplier<CompletionStage<T>> send) {
        List<Command> first = new ArrayList<>(0);
        boolean writes = commands.stream().anyMatch(command -> command.verb().writes());
        synchronized (this) {
            requireHeld();
            for (Command command : commands) {
                if (add(command.key())
                        && writes
                        && !hasWritten
                        && groups.size() + keys.size() > 1
                        && !groups.containsKey(KeySpace.groupOf(command.key().bytes()))) {
                    first.add(Command.of(Verbs.HOLD, command.key()));
                }
            }
            CommandException.unless(
                    heldBytes <= MAX_BYTES || Removal.isCarriedOutBy(commands.getFirst()),
                    "ERR the script or transaction uses too many keys, and was ended part way");
        }
        return hold(first).thenCompose(_ -> {
            if (writes) {
                written();
            }
            return whileHeld(send.get());
        });
    }

    /** The program is about to do something that it must not do twice. */
    synchronized void written() {
        requireHeld();
        hasWritten = true;
    }

    private boolean add(Key key) {
        if (key.equals(groups.get(key.bytes())) || !keys.add(key)) {
            return false;
        }
        heldBytes += KEY_OVERHEAD_BYTES + limitReader(key).bytes().length();
        return true;
    }

    private Key limitReader(Key key) {
        if (!caller.mayWriteAny(sender.database(), List.of(key.bytes()))) {
            endAfter(READER_NANOS, "ERR a user who may not write the keys holds them for at most 2 s");
        }
        return key;
    }

    /**
     * Releases them after a time, whatever the program does then. Its further steps fail with the error, and so does
     * this. Of the limits with one error, only the first counts.
     */
    synchronized void endAfter(long nanos, String error) {
        requireHeld();
        limits.computeIfAbsent(error, _ -> caller.scheduler().schedule(() -> release(error), nanos));
    }

    boolean isReleased() {
        return whyReleased != null;
    }

    /** Throws the reason for their release. */
    void requireHeld() {
        String why = whyReleased;
        if (why != null) {
            throw new CommandException(why);
        }
    }

    /** Fails a step during which the latches were released, since it was not isolated. */
    private <T> CompletionStage<T> whileHeld(CompletionStage<T> step) {
        if (!step.toCompletableFuture().isDone()) {
            synchronized (this) {
                waiting = new DeadlockProbe(caller.newId().high(), hasWritten);
                waitedTicks = 0;
            }
        }
        return step.thenApply(value -> {
            synchronized (this) {
                waiting = null;
                requireHeld();
            }
            return value;
        });
    }

    /** Whether the program was ended by a deadlock before it had written, so that it can run again. */
    synchronized boolean hasGivenWay() {
        return hasGivenWay;
    }

    /** Those that commands have latched. */
    synchronized List<Key> keys() {
        return List.copyOf(keys);
    }

    /** A renewal that is under way ends first, because on a node of format 4 it would take the latches again. */
    void release(String why) {
        synchronized (this) {
            whyReleased = Objects.requireNonNullElse(whyReleased, why);
            limits.values().forEach(Scheduler.Cancellable::cancel);
            if (waiting == null) {
                timer.cancel();
            }
        }
        var _ = renewal.thenCompose(_ -> sender.sendAll(onAll(Verbs.RELEASE, Verbs.RELEASE_TAG)));
    }

    private synchronized void tickLater() {
        if (whyReleased == null || waiting != null) {
            long millis = isPatient() ? PATIENT_TICK_MILLIS : TICK_MILLIS;
            timer = caller.scheduler().schedule(this::tick, TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    private boolean isPatient() {
        return !expectsDeadlock && untakenGroups > 0 && waitedTicks > 0 && whyReleased == null;
    }

    private void tick() {
        DeadlockProbe probe;
        boolean isDue;
        synchronized (this) {
            probe = groups.size() + keys.size() > 1 && waitedTicks++ > 0 ? waiting : null;
            isDue = probe != null
                    && (isPatient() || waitedTicks <= TICKS_OF_PROBE || waitedTicks % TICKS_OF_PROBE == 0);
        }
        long nowNanos = sender.databases().clock().monotonicNanos();
        if (whyReleased != null) {
            // The step that is still under way takes further latches.
            renewal = sender.sendAll(onAll(Verbs.RELEASE, Verbs.RELEASE_TAG));
        } else {
            if (nowNanos - renewedNanos >= RENEW_NANOS) {
                renewedNanos = nowNanos;
                List<Command> all = onAll(Verbs.RENEW, Verbs.RENEW_TAG);
                renewal = sender.sendAll(all.subList(0, all.size() - untakenGroups));
            }
            if (isDue && probe != null) {
                renewal = renewal.thenCompose(_ -> sender.sendAll(onAll(Verbs.RENEW, Verbs.RENEW_TAG, probe.note())))
                        .thenAccept(replies -> probed(probe, replies));
            }
        }
        var _ = renewal.whenComplete((_, _) -> tickLater());
    }

    private void probed(DeadlockProbe probe, List<Reply> replies) {
        List<Bytes> notes = new ArrayList<>();
        for (Reply reply : replies) {
            if (reply instanceof Reply.Bulk(Bytes note) && !note.isEmpty()) {
                notes.add(note);
            }
        }
        synchronized (this) {
            if (hasWritten && notes.stream().anyMatch(DeadlockProbe::isOfWriter)) {
                onEntangled.run();
            }
            if (!probe.equals(waiting) || !probe.mustGiveWay(notes) || whyReleased != null) {
                return;
            }
            hasGivenWay = !hasWritten;
            whyReleased = hasWritten ? DEADLOCK : GAVE_WAY;
        }
        release(Errors.ENDED);
    }

    /** A latch that these commands do not reach ends with its lease. */
    private synchronized List<Command> onAll(Verb ofKey, Verb ofTag, Bytes... arguments) {
        List<Command> commands = new ArrayList<>(groups.size() + keys.size());
        for (Map.Entry<Bytes, Key> group : groups.sequencedEntrySet()) {
            Key key = group.getValue();
            commands.add(Command.of(key.bytes().equals(group.getKey()) ? ofKey : ofTag, key, arguments));
        }
        keys.forEach(key -> commands.add(Command.of(ofKey, key, arguments)));
        return commands;
    }
}
