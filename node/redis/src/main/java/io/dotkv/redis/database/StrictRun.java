package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Slot;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.program.ProgramRun;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a program in the strict database. The run reads keys, and executes its commands on copies of them in
 * memory. It then commits all changes in one transaction, on the condition that the keys are unchanged since they were
 * read. All keys must be of one <i>group</i>, which means that they share a tag, the part of a key in braces. All
 * commands see the same wall time. After a read has failed, or the run has grown too large or found no room, all
 * further commands fail and the run cannot commit.
 */
final class StrictRun implements Keyspace {

    /** The program may run again when the client's {@link ReplyRoom} has grown. */
    static final Failure NO_ROOM =
            new Failure(Failure.Reason.OVERLOADED, "Nothing was changed: the node has no room for the keys.");

    private static final long MAX_BYTES = 32 << 20;

    /** A value is in memory as it was read or sent, and as it is committed. */
    private static final int COPIES_OF_VALUE = 2;

    /**
     * How long the commands of a run may compute, since they block an event loop, a thread that also serves other
     * clients. The commands of a pipeline need not share a run, so {@link #runFirst} stops after a hundredth of this
     * time.
     */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Failure TOO_SLOW = new Failure(
            Failure.Reason.DEADLINE, "Nothing was changed: the commands have computed for more than a second.");
    private static final Failure TOO_LARGE = new Failure(
            Failure.Reason.CHANGE_IMPOSSIBLE,
            "Nothing was changed: the script or transaction needs more than 32 MiB for its keys and commands.");
    private static final StrictOperation.Verdict UNCHANGED =
            new StrictOperation.Verdict(Receipt.Status.APPLIED, 0, List.of(), List.of());

    private final Databases databases;
    private final int database;
    private final Requester caller;
    private final ReplyRoom.Hold kept;
    private final LinkedHashMap<Bytes, StrictCopy> copies = new LinkedHashMap<>();
    private final LinkedHashMap<Bytes, Reply> stamps = new LinkedHashMap<>();
    private final List<Runnable> effects = new ArrayList<>();
    private long nowMillis;
    private long heldBytes;
    private long computedNanos;
    private int reads;
    private Result.@Nullable Failed<?> failure;
    private @Nullable String origin;
    private @Nullable Instant time;
    private boolean isOver;
    private boolean isBlind;

    /** @param kept is taken over from the previous run */
    StrictRun(Databases databases, int database, Requester caller, ReplyRoom.Hold kept) {
        this.kept = kept;
        kept.resize(0);
        this.database = database;
        this.databases = databases;
        this.caller = caller;
    }

    /** Whether an available database would not have had this failure. */
    static boolean isOfLimit(Failure failure) {
        return failure.reason() == Failure.Reason.CHANGE_IMPOSSIBLE || failure.equals(TOO_SLOW);
    }

    Result.@Nullable Failed<?> failure() {
        return failure;
    }

    /** Reads the keys of which the run has no copy yet, all in one atomic read. */
    CompletionStage<?> load(List<Bytes> keys) {
        List<Bytes> missing =
                keys.stream().filter(key -> !copies.containsKey(key)).distinct().toList();
        if (missing.isEmpty() || failure != null) {
            return CompletableFuture.completedFuture(null);
        }
        CompletionStage<Result<List<StrictOperation.Entry>>> read = missing.size() == 1
                ? caller.execute(new StrictOperation.Get(missing.getFirst(), databases.deadlineNanos()))
                        .thenApply(result -> result.map(List::of))
                : caller.execute(new StrictOperation.Transact(Transaction.READ, missing, "", databases.deadlineNanos()))
                        .thenApply(result -> result.map(StrictOperation.Verdict::current));
        return read.thenAccept(result -> {
            switch (result) {
                case Result.Done<List<StrictOperation.Entry>>(List<StrictOperation.Entry> entries) -> take(entries);
                case Result.Failed<?> failed -> fail(failed.failure());
            }
        });
    }

    /** Makes copies of keys that one atomic read has returned. */
    void take(List<StrictOperation.Entry> entries) {
        if (reads++ == 0) {
            nowMillis = databases.clock().wallMillis();
        }
        for (StrictOperation.Entry entry : entries) {
            entry.value().ifPresent(stored -> reserve(stored.value().length()));
            if (failure != null) {
                return;
            }
            copies.put(entry.key(), StrictCopy.of(entry, nowMillis));
            hold(256L + entry.key().length());
        }
    }

    /** Assumes that keys are absent, for commands that only overwrite them. The commit then has no conditions. */
    void overwrite(List<Bytes> keys) {
        isBlind = true;
        take(keys.stream()
                .map(key -> new StrictOperation.Entry(key, Optional.empty()))
                .toList());
    }

    /** The program may go on for a while, so the copies must go now: the last one may be one that had no room. */
    private void fail(Failure why) {
        failure = new Result.NotApplied<>(why);
        copies.clear();
        effects.clear();
        kept.resize(0);
    }

    private void hold(long bytes) {
        heldBytes += bytes;
        if (heldBytes > MAX_BYTES && failure == null) {
            fail(TOO_LARGE);
        }
        reserve(bytes);
    }

    private void reserve(long bytes) {
        if (failure != null) {
            return;
        } else if (caller.room().tryReserve(COPIES_OF_VALUE * bytes)) {
            kept.resize(kept.bytes() + COPIES_OF_VALUE * bytes);
        } else {
            fail(NO_ROOM);
        }
    }

    @Override
    public CompletionStage<List<Reply>> run(List<Command> commands) {
        CommandException.unless(!isOver, ProgramRun.ENDED);
        return Placeholders.run(databases, commands, this::runOnKeys);
    }

    private CompletionStage<List<Reply>> runOnKeys(List<Command> commands) {
        List<Bytes> keys = commands.stream().map(each -> each.key().bytes()).toList();
        if (Stream.concat(copies.sequencedKeySet().stream().limit(1), keys.stream())
                        .map(KeySpace::groupOf)
                        .distinct()
                        .count()
                > 1) {
            return CompletableFuture.completedFuture(Collections.nCopies(commands.size(), Errors.crossSlot(database)));
        }
        return caller.room()
                .cover()
                .thenCompose(_ -> load(keys))
                .thenCompose(_ -> stamp(commands))
                .thenApply(_ -> {
                    Replies replies = new Replies(databases, caller);
                    commands.forEach(command -> replies.add(execute(command).reply()));
                    return replies.list();
                });
    }

    /**
     * Reads the <i>stamps</i> of the absent keys whose version a command asks for, as for {@code WATCH}. An absent key
     * has no version, so the command gets the stamp instead: a number that differs after each change of the key.
     */
    private CompletionStage<?> stamp(List<Command> commands) {
        List<Bytes> absent = commands.stream()
                .filter(each -> each.verb().equals(Verbs.VERSION))
                .map(each -> copies.get(each.key().bytes()))
                .filter(copy -> copy != null && copy.version() == 0)
                .map(StrictCopy::key)
                .toList();
        if (absent.isEmpty() || failure != null) {
            return CompletableFuture.completedFuture(null);
        }
        return caller.execute(StrictOperation.Transact.stampsOf(absent, databases.deadlineNanos()))
                .thenAccept(result -> {
                    switch (result) {
                        case Result.Done<StrictOperation.Verdict>(StrictOperation.Verdict verdict) -> {
                            for (int at = 0;
                                    at
                                            < Math.min(
                                                    absent.size(),
                                                    verdict.numbers().size());
                                    at++) {
                                stamps.put(
                                        absent.get(at),
                                        Reply.of(verdict.numbers().get(at)));
                            }
                        }
                        case Result.Failed<?> failed -> fail(failed.failure());
                    }
                });
    }

    /**
     * Runs commands in order, on keys of which the run has copies. It stops early once the replies are large, or the
     * run has computed for a hundredth of {@link #MAX_NANOS}. The result has one entry for each command that has run.
     *
     * @param name the client's command of which these commands are steps, such as {@code rename}; null if the client
     *     has sent the commands themselves
     */
    List<Executed> runFirst(List<Command> commands, @Nullable String name) {
        origin = name;
        List<Executed> all = new ArrayList<>();
        for (long bytes = 0;
                all.size() < commands.size() && bytes < Group.MAX_BYTES && computedNanos < MAX_NANOS / 100; ) {
            all.add(execute(commands.get(all.size())));
            bytes += all.getLast().weightBytes();
        }
        return all;
    }

    private Executed execute(Command command) {
        if (failure != null) {
            return Errors.executed(command, failure);
        }
        Reply stamp =
                command.verb().equals(Verbs.VERSION) ? stamps.get(command.key().bytes()) : null;
        if (stamp != null) {
            return new Executed(stamp, Executed.Effect.NONE, 0);
        }
        MemoryValue value =
                Objects.requireNonNull(copies.get(command.key().bytes())).value();
        int lengthBefore = value.string().length();
        long beganNanos = databases.clock().monotonicNanos();
        Executed executed = value.run(
                command, nowMillis, caller.newId(), databases.settings().maxValueBytes());
        computedNanos += databases.clock().monotonicNanos() - beganNanos;
        if (computedNanos > MAX_NANOS) {
            fail(TOO_SLOW);
        }
        if (executed.reply() instanceof Reply.Failed error
                && error.text().endsWith(Slot.remedyBeyond(databases.settings().maxValueBytes()))) {
            return new Executed(new Reply.Failed(error.text() + "." + Errors.inStrict(database)), executed.effect(), 0);
        } else if (executed.effect() != Executed.Effect.NONE) {
            String name = origin;
            effects.add(() -> databases.executed(caller, database, command, executed, name));
            hold(command.sizeBytes()
                    + executed.weightBytes()
                    + Math.max(0, value.string().length() - lengthBefore));
        }
        return executed;
    }

    /**
     * Ends the run, and commits it. If a key has changed since it was read, the commit is not applied. The verdict then
     * has the present values of the keys, for the next run.
     */
    CompletionStage<Result<StrictOperation.Verdict>> commit() {
        isOver = true;
        if (failure != null) {
            return CompletableFuture.completedFuture(failure.retyped());
        }
        List<Transaction.Change> changes = copies.sequencedValues().stream()
                .flatMap(copy -> copy.change(nowMillis).stream())
                .toList();
        if (changes.isEmpty() && reads <= 1) {
            return Result.done(UNCHANGED);
        }
        Collection<StrictCopy> read = isBlind ? List.of() : copies.sequencedValues();
        Transaction transaction =
                new Transaction(read.stream().map(StrictCopy::condition).toList(), changes);
        if (transaction.sizeBytes() > 2L * Group.MAX_BYTES) {
            return Result.refused(new Failure(
                    Failure.Reason.CHANGE_IMPOSSIBLE,
                    "Nothing was changed: a group holds at most " + Group.MAX_BYTES + " bytes."));
        }
        return caller.execute(new StrictOperation.Transact(
                transaction, read.stream().map(StrictCopy::key).toList(), "", databases.deadlineNanos()));
    }

    void committed() {
        effects.forEach(Runnable::run);
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public Instant time(Instant now) {
        if (time == null) {
            time = now;
        }
        return time;
    }

    @Override
    public void undoIfPossible(String error) {
        if (failure == null && Errors.isOfOtherScripts(error)) {
            caller.room().lacksAll();
            fail(NO_ROOM);
        }
    }

    @Override
    public boolean isTentative() {
        return true;
    }

    @Override
    public void afterCommit(Runnable effect, long sizeBytes) {
        hold(sizeBytes);
        if (failure == null) {
            effects.add(effect);
        }
    }

    @Override
    public void stepsOf(@Nullable String name) {
        origin = name;
    }
}
