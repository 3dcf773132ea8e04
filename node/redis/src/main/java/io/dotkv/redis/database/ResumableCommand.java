package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.program.ProgramStep;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a command that cannot spill, and so commits several times, go on at the next home. Before each commit but the
 * last, it reads the versions of its keys. If its {@link LatchedRun} then loses the home, a new run finds the same
 * versions, repeats the writes since that commit, and takes over. If a version or a reply differs, the command fails as
 * the first run has.
 *
 * <p>One step at a time, on any thread.
 */
final class ResumableCommand {

    /** The most versions that are read before a full commit, so that they cost less than its writes. */
    private static final int MAX_KEYS = StagedWrites.MAX_ATOMIC_WRITES;

    /** The same before the commit of one step of a long command. */
    private static final int MAX_KEYS_OF_STEP = 64;

    private static final int MAX_RUNS = 32;

    /** A home accepts the instant of a run only up to 10 s before or after its latches, and else takes the present. */
    private static final long MAX_LATENESS_MILLIS = 8_000;

    /**
     * A new run keeps the instant of the first. So these verbs could renew a field that another client has seen expired
     * in between, as could a transaction that begins with {@code .version} after a {@code WATCH}.
     */
    private static final Set<String> NEVER_RESUMED =
            Set.of("hexpire", "hpexpire", "hexpireat", "hpexpireat", "hpersist", "hgetex", ".version");

    /** @param keys the first of {@link #used} */
    private record Checkpoint(List<Key> keys, List<Bytes> versions) {}

    private record Done(ProgramStep step, List<Reply> replies) {}

    private final Requester caller;

    private final List<Done> sinceCommit = new ArrayList<>(0);

    /** The keys that the steps have named, each with its position. */
    private final LinkedHashMap<Key, Integer> used = new LinkedHashMap<>();

    private LatchedRun run;
    private int runs = 1;
    private boolean isResumable = true;
    private ProgramStep.@Nullable Begin begin;
    private @Nullable Checkpoint committed;

    /** What the keys are like if the present step commits. */
    private @Nullable Checkpoint upcoming;

    /** The error that has ended the run before the present one. */
    private Reply.@Nullable Failed interruption;

    /** The error of all further steps, if no run could take over. */
    private Reply.@Nullable Failed lost;

    ResumableCommand(LatchedRun first, Requester caller) {
        this.run = first;
        this.caller = caller;
    }

    /** @param endsPart whether the step is the commit of a step of a long command */
    CompletableFuture<List<Executed>> ask(ProgramStep step, boolean endsPart) {
        if (lost != null) {
            return CompletableFuture.failedFuture(new CommandException(lost));
        } else if (step instanceof ProgramStep.Begin first) {
            begin = first;
        } else if (step instanceof ProgramStep.Run some) {
            if (some.commands().stream()
                    .anyMatch(each -> NEVER_RESUMED.contains(each.verb().name()))) {
                isResumable = false;
                if (interruption != null) {
                    return giveUp(interruption);
                }
            }
            some.commands().forEach(this::note);
        }
        boolean commits = endsPart || (step instanceof ProgramStep.Run && run.isFull());
        if (!commits && committed == null) {
            return run.askHere(step);
        }
        return (commits
                        ? prepareCheckpoint(endsPart ? MAX_KEYS_OF_STEP : MAX_KEYS)
                                .thenCompose(_ -> run.askHere(step))
                        : run.askHere(step))
                .whenComplete((_, _) -> upcoming = null)
                .thenApply(results -> noted(step, results))
                .exceptionallyCompose(thrown -> resume(Errors.of(thrown)).thenCompose(_ -> ask(step, endsPart)));
    }

    private void note(Command command) {
        if (isResumable) {
            used.putIfAbsent(command.key(), used.size());
            isResumable = used.size() <= MAX_KEYS;
        }
    }

    /** Is called when a commit of the present run has succeeded. */
    void committed() {
        committed = upcoming;
        upcoming = null;
        sinceCommit.clear();
    }

    /** The run that has the latches, or had them last. */
    LatchedRun run() {
        return run;
    }

    private CompletableFuture<?> prepareCheckpoint(int mostKeys) {
        List<Key> keys = isResumable && used.size() <= mostKeys ? List.copyOf(used.keySet()) : List.of();
        return !keys.isEmpty() && keys.stream().allMatch(run::mayRead)
                ? read(keys)
                        .thenAccept(now -> upcoming = now.versions.size() == keys.size() ? now : null)
                        .toCompletableFuture()
                : CompletableFuture.completedFuture(true);
    }

    /** Leaves out the number that a replica appends to each version, because the next home has other numbers. */
    private CompletionStage<Checkpoint> read(List<Key> keys) {
        return runAll(keys.stream().map(key -> Command.of(Verbs.VERSION, key)).toList(), null)
                .thenApply(replies -> new Checkpoint(
                        keys,
                        replies.stream()
                                .filter(Reply.Bulk.class::isInstance)
                                .map(reply -> ((Reply.Bulk) reply).bytes().array())
                                .map(all -> Bytes.wrap(Arrays.copyOf(all, all.length - Long.BYTES)))
                                .toList()));
    }

    private CompletionStage<List<Reply>> runAll(List<Command> commands, @Nullable String origin) {
        List<Reply> replies = new ArrayList<>();
        return Requester.repeat(() -> run.askHere(new ProgramStep.Run(
                                commands.subList(replies.size(), Database.endOfCall(commands, replies.size())), origin))
                        .thenApply(some -> replies.addAll(repliesOf(some)) && replies.size() < commands.size()))
                .thenApply(_ -> replies);
    }

    private static List<Reply> repliesOf(List<Executed> results) {
        return results.stream().map(Executed::reply).toList();
    }

    private List<Executed> noted(ProgramStep step, List<Executed> results) {
        if (step instanceof ProgramStep.Run some && some.commands().stream().anyMatch(Command::writes)) {
            List<Command> ran = List.copyOf(some.commands().subList(0, results.size()));
            sinceCommit.add(new Done(new ProgramStep.Run(ran, some.origin()), repliesOf(results)));
        } else if (step instanceof ProgramStep.Run reads
                && !reads.commands().stream().allMatch(this::hasVersion)) {
            // Reads are not repeated, so only a version can show that their replies still hold.
            committed = null;
        } else if (step instanceof ProgramStep.Barrier) {
            sinceCommit.add(new Done(step, List.of()));
        }
        return results;
    }

    private boolean hasVersion(Command read) {
        return committed != null && used.getOrDefault(read.key(), MAX_KEYS) < committed.keys.size();
    }

    private boolean mayResume(Reply.Failed error) {
        return isResumable
                && committed != null
                && runs < MAX_RUNS
                && error.cause() == Reply.Cause.NOT_APPLIED
                && run.wasInterrupted();
    }

    /** Completes when a new run has all that the failed one had before its last step. Otherwise gives the error. */
    private CompletionStage<Boolean> resume(Reply.Failed error) {
        if (!mayResume(error)) {
            // The program now learns of the failure, so none of its further steps may take effect.
            committed = null;
            return CompletableFuture.failedFuture(new CommandException(error));
        }
        interruption = error;
        return takeOver(error).thenCompose(isSame -> isSame ? CompletableFuture.completedFuture(true) : giveUp(error));
    }

    private <T> CompletableFuture<T> giveUp(Reply.Failed error) {
        lost = error;
        return run.abandon(error).thenCompose(_ -> CompletableFuture.failedFuture(new CommandException(error)));
    }

    private CompletionStage<Boolean> takeOver(Reply.Failed error) {
        Checkpoint last = Objects.requireNonNull(committed);
        return caller.onScheduler(run.abandon(error))
                .thenCompose(_ -> AvailableDatabase.pauseIf(runs > 2, caller))
                .thenCompose(_ -> {
                    runs++;
                    run = run.successor();
                    return run.askHere(Objects.requireNonNull(begin));
                })
                .thenCompose(_ -> read(last.keys))
                .thenCompose(now -> now.equals(last) ? expiresNothing() : CompletableFuture.completedFuture(false))
                .thenCompose(isSafe -> isSafe ? repeatWrites() : CompletableFuture.completedFuture(false))
                .exceptionallyCompose(thrown ->
                        mayResume(Errors.of(thrown)) ? takeOver(error) : CompletableFuture.completedFuture(false));
    }

    /** Tells whether no key or field can expire in the middle of the new run. */
    private CompletionStage<Boolean> expiresNothing() {
        if (Math.abs(run.latenessMillis()) < MAX_LATENESS_MILLIS) {
            return CompletableFuture.completedFuture(true);
        } else if (!used.keySet().stream().allMatch(run::mayRead)) {
            return CompletableFuture.completedFuture(false);
        }
        List<Command> looks = used.keySet().stream()
                .flatMap(key -> Stream.of("pttl", "hlen").map(verb -> Command.of(Verbs.named(verb), key)))
                .toList();
        // Only a key with an expiry, or a hash, gives a positive number.
        return runAll(looks, null)
                .thenApply(replies ->
                        replies.stream().noneMatch(reply -> reply instanceof Reply.Int(long number) && number > 0));
    }

    /** Tells whether all writes have got their former replies. */
    private CompletionStage<Boolean> repeatWrites() {
        Iterator<Done> rest = List.copyOf(sinceCommit).iterator();
        boolean[] isSame = {true};
        return Requester.repeat(() -> {
                    if (!rest.hasNext()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    Done done = rest.next();
                    CompletionStage<List<Reply>> again = done.step instanceof ProgramStep.Run some
                            ? runAll(some.commands(), some.origin())
                            : run.askHere(done.step).thenApply(ResumableCommand::repliesOf);
                    return again.thenApply(replies -> {
                        isSame[0] = replies.equals(done.replies);
                        return isSame[0];
                    });
                })
                .thenApply(_ -> isSame[0]);
    }
}
