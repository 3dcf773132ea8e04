package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.program.ProgramStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a command that commits several times go on at the next home. Before each commit but the last, it reads the
 * versions of its keys. If its {@link LatchedRun} then loses the home, a new run finds the same versions, repeats the
 * writes since that commit, and takes over. If a version or a reply differs, the command fails as the first run has.
 *
 * <p>One step at a time, on any thread.
 */
final class ResumableCommand {

    private static final int MAX_KEYS = 64;
    private static final int MAX_RUNS = 32;

    /** A home accepts the instant of a run only up to 10 s before or after its latches, and else takes the present. */
    private static final long MAX_LATENESS_MILLIS = 8_000;

    /**
     * A new run keeps the instant of the first. So these verbs could renew a field that another client has seen expired
     * in between, as could a transaction, which begins with {@code .version} after a {@code WATCH}.
     */
    private static final Set<String> NEVER_RESUMED =
            Set.of("hexpire", "hpexpire", "hexpireat", "hpexpireat", "hpersist", "hgetex", ".version");

    private record Checkpoint(List<Key> keys, List<Bytes> versions) {}

    private record Done(ProgramStep step, List<Reply> replies) {}

    private final Requester caller;
    private final List<Done> sinceCommit = new ArrayList<>(0);
    private final LinkedHashSet<Key> used = new LinkedHashSet<>();
    private LatchedRun run;
    private int runs = 1;
    private boolean isResumable = true;
    private ProgramStep.@Nullable Begin begin;
    private @Nullable Checkpoint committed;

    /** What the keys are like if the present step commits. */
    private @Nullable Checkpoint upcoming;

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
            some.commands().forEach(this::note);
        }
        boolean commits = endsPart || (step instanceof ProgramStep.Run && run.isFull());
        if (!commits && committed == null) {
            return run.askHere(step);
        }
        return (commits ? prepareCheckpoint().thenCompose(_ -> run.askHere(step)) : run.askHere(step))
                .whenComplete((_, _) -> upcoming = null)
                .thenApply(results -> noted(step, results))
                .exceptionallyCompose(thrown -> resume(Errors.of(thrown)).thenCompose(_ -> ask(step, endsPart)));
    }

    private void note(Command command) {
        if (isResumable) {
            used.add(command.key());
            isResumable = used.size() <= MAX_KEYS
                    && !NEVER_RESUMED.contains(command.verb().name());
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

    private CompletableFuture<?> prepareCheckpoint() {
        List<Key> keys = List.copyOf(used);
        return isResumable && keys.stream().allMatch(run::mayRead)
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
        return Requester.repeat(() -> run.askHere(
                                new ProgramStep.Run(commands.subList(replies.size(), commands.size()), origin))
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
        } else if (step instanceof ProgramStep.Barrier) {
            sinceCommit.add(new Done(step, List.of()));
        }
        return results;
    }

    private boolean mayResume(Reply.Failed error) {
        return isResumable
                && committed != null
                && runs < MAX_RUNS
                && error.cause() == Reply.Cause.NOT_APPLIED
                && run.wasInterrupted()
                && committed.keys.size() == used.size();
    }

    /** Completes when a new run has all that the failed one had before its last step. Otherwise gives the error. */
    private CompletionStage<Boolean> resume(Reply.Failed error) {
        if (!mayResume(error)) {
            // The program now learns of the failure, so none of its further steps may take effect.
            committed = null;
            return CompletableFuture.failedFuture(new CommandException(error));
        }
        return takeOver(error).thenCompose(isSame -> {
            if (isSame) {
                return CompletableFuture.completedFuture(true);
            }
            lost = error;
            return run.abandon(error).thenCompose(_ -> CompletableFuture.failedFuture(new CommandException(error)));
        });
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
                .thenCompose(
                        now -> now.equals(last) ? expiresNothing(last.keys) : CompletableFuture.completedFuture(false))
                .thenCompose(isSafe -> isSafe ? repeatWrites() : CompletableFuture.completedFuture(false))
                .exceptionallyCompose(thrown ->
                        mayResume(Errors.of(thrown)) ? takeOver(error) : CompletableFuture.completedFuture(false));
    }

    /** Tells whether no key or field can expire in the middle of the new run. */
    private CompletionStage<Boolean> expiresNothing(List<Key> keys) {
        if (Math.abs(run.latenessMillis()) < MAX_LATENESS_MILLIS) {
            return CompletableFuture.completedFuture(true);
        }
        List<Command> looks = keys.stream()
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
