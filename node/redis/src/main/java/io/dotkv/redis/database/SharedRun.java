package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Programs that run one after the other in one {@link LatchedRun}, and so share its latches and its commit. No reply is
 * given before that commit. If the run is undone, its programs run again, each alone, so that the limits and errors of
 * one program concern no other. One thread at a time.
 */
final class SharedRun {
    /** No further program begins after this time, because replies and other clients wait for the commit. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The first programs have more time, so that a cold or busy node still shares its commits. */
    private static final int FIRST_PROGRAMS = 12;

    private static final long MAX_FIRST_NANOS = 4 * MAX_NANOS;

    private static final long MAX_REPLY_BYTES = 1 << 20;

    private static final Reply GIVEN_BACK = Reply.Failed.notApplied("The script or transaction was undone.");

    private final AvailableDatabase database;
    private final List<QueuedPrograms> queued;
    private final List<Member> members = new ArrayList<>();

    /** The replies of the members that have begun. */
    private final List<Reply> replies = new ArrayList<>();

    private boolean hasProgramFailed;

    /** @param used the keys of its commands */
    private record Member(Requester caller, ScopedProgram scoped, Set<Key> used) {}

    SharedRun(AvailableDatabase database, List<QueuedPrograms> queued) {
        this.database = database;
        this.queued = queued;
        queued.forEach(some -> some.programs()
                .forEach(program -> members.add(new Member(some.caller(), program, new LinkedHashSet<>()))));
    }

    /**
     * Call this on the scheduler of the first caller. The stage never fails, and gives the clients' programs that have
     * to be queued again.
     */
    CompletionStage<List<QueuedPrograms>> run() {
        if (members.size() == 1) {
            Member only = members.getFirst();
            return only.caller
                    .guard(() -> database.runAlone(only.caller, only.scoped))
                    .thenApply(reply -> {
                        queued.getFirst().replies().complete(List.of(reply));
                        return List.of();
                    });
        }
        LatchedRun run = database.sharedRun(queued);
        if (run == null) {
            return runAlone(null, false);
        }
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        queued.forEach(each -> groups.putAll(each.groups()));
        return run.carryOut(groups, _ -> runMembers(run)).thenCompose(outcome -> ended(run, outcome));
    }

    /** A fault in the result keeps the run from committing. */
    private CompletionStage<Reply> runMembers(LatchedRun run) {
        long beganNanos = database.nowNanos();
        return Requester.repeat(() -> runNext(run).thenApply(given -> {
                    Reply reply = run.replied(members.get(replies.size()).caller, given);
                    replies.add(reply);
                    hasProgramFailed = Reply.isFault(reply) || run.hasFailed();
                    // A killed script is the last, or else the failure of a later one would make it run again.
                    return !hasProgramFailed
                            && !Errors.hasCode(reply, Errors.KILLED)
                            && replies.size() < members.size()
                            && !hasFullReceipt(members.get(replies.size()).caller)
                            && run.repliedBytes() < MAX_REPLY_BYTES
                            && run.isSmall()
                            && database.nowNanos() - beganNanos
                                    < (replies.size() < FIRST_PROGRAMS ? MAX_FIRST_NANOS : MAX_NANOS);
                }))
                .thenApply(_ -> Reply.isFault(replies.getLast()) ? replies.getLast() : Reply.OK);
    }

    private static boolean hasFullReceipt(Requester client) {
        HostedCall call = client.hostedCall();
        return call != null && call.isFull();
    }

    private CompletionStage<Reply> runNext(LatchedRun run) {
        Member next = members.get(replies.size());
        return onSchedulerOf(next.caller, () -> next.scoped.program().run(run.keyspaceFor(next.caller, next.used)));
    }

    private static CompletionStage<Reply> onSchedulerOf(Requester caller, Supplier<CompletionStage<Reply>> start) {
        return CompletableFuture.completedFuture(start)
                .thenComposeAsync(Supplier::get, caller.scheduler()::execute)
                .exceptionally(Errors::of);
    }

    private CompletionStage<List<QueuedPrograms>> ended(LatchedRun run, Reply outcome) {
        if (replies.isEmpty() && !run.hasGivenWay() && Reply.isFault(outcome) && needSameLatches()) {
            queued.forEach(each -> each.replies().complete(List.of(outcome)));
            return CompletableFuture.completedFuture(List.of());
        } else if (hasProgramFailed || replies.isEmpty() || run.hasGivenWay()) {
            // A program that was killed, or has reached a limit or a deadline, does not run again.
            return runAlone(hasProgramFailed && !run.hasGivenWay() ? outcome : null, run.needsOwnRun());
        }
        members.subList(0, replies.size()).forEach(each -> database.ran(each.scoped.scope(), List.copyOf(each.used)));
        if (outcome instanceof Reply.Failed) {
            Collections.fill(replies, outcome);
        }

        int answered = 0;
        for (int from = 0; from < replies.size(); answered++) {
            int to = Math.min(
                    replies.size(), from + queued.get(answered).programs().size());
            queued.get(answered).replies().complete(replies.subList(from, to));
            from = to;
        }
        return CompletableFuture.completedFuture(queued.subList(answered, queued.size()));
    }

    private boolean needSameLatches() {
        return members.stream()
                        .map(each -> each.scoped.scope().groups().keySet())
                        .distinct()
                        .count()
                == 1;
    }

    /**
     * Runs the programs that had begun, and at least the first one of each client, each with a commit of its own. A
     * receipt covers one commit, so of a pipeline with a ticket only the first program runs. The exception is the
     * pipeline whose own program has ended the run, and would end the next one too.
     *
     * @param ofLast the reply of the program that has begun last; null if it runs again too
     */
    private CompletionStage<List<QueuedPrograms>> runAlone(@Nullable Reply ofLast, boolean needsOwnRun) {
        int from = 0;
        for (QueuedPrograms some : queued) {
            int count =
                    Math.clamp((long) replies.size() - from, 1, some.programs().size());
            boolean hasLast = from + count == replies.size();
            HostedCall call = some.caller().hostedCall();
            if (call != null && count > 1 && hasLast && (ofLast != null || needsOwnRun)) {
                call.split();
            } else if (call != null) {
                count = 1;
            }
            runInOrder(some, count, some.caller().isGivenBack() ? GIVEN_BACK : hasLast ? ofLast : null);
            from += some.programs().size();
        }
        return CompletableFuture.allOf(
                        queued.stream().map(QueuedPrograms::replies).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> List.of());
    }

    private void runInOrder(QueuedPrograms some, int count, @Nullable Reply ofLast) {
        List<Reply> own = new ArrayList<>(count);
        var _ = Requester.repeat(() -> {
                    ScopedProgram next = some.programs().get(own.size());
                    CompletionStage<Reply> running = ofLast != null && own.size() == count - 1
                            ? CompletableFuture.completedFuture(ofLast)
                            : onSchedulerOf(some.caller(), () -> database.runAlone(some.caller(), next));
                    return running.thenApply(reply -> own.add(reply) && own.size() < count && !Reply.isFault(reply));
                })
                .thenRun(() -> some.replies().complete(own));
    }
}
