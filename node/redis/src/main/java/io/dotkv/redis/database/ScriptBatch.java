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
 * Scripts that run one after the other in one {@link LatchedRun}, and so share its latches and its commit. No reply is
 * given before that commit. If the run is undone, its scripts run again, each alone, so that the limits and errors of
 * one script concern no other. One thread at a time.
 */
final class ScriptBatch {
    /** No further script begins after this time, because replies and other clients wait for the commit. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The first scripts have more time, so that a cold or busy node still shares its commits. */
    private static final int FIRST_SCRIPTS = 12;

    private static final long MAX_FIRST_NANOS = 4 * MAX_NANOS;

    private static final long MAX_REPLY_BYTES = 1 << 20;

    private static final Reply GIVEN_BACK = Reply.Failed.notApplied("The script was undone.");

    private final AvailableDatabase database;
    private final List<QueuedScripts> queued;
    private final List<Member> members = new ArrayList<>();

    /** The replies of the members that have begun. */
    private final List<Reply> replies = new ArrayList<>();

    private long replyBytes;
    private boolean hasScriptFailed;

    /** @param used the keys of its commands */
    private record Member(Requester caller, ScopedProgram script, Set<Key> used) {}

    ScriptBatch(AvailableDatabase database, List<QueuedScripts> queued) {
        this.database = database;
        this.queued = queued;
        queued.forEach(some -> some.scripts()
                .forEach(script -> members.add(new Member(some.caller(), script, new LinkedHashSet<>()))));
    }

    /**
     * Call this on the scheduler of the first caller. The stage never fails, and gives the clients' scripts that have
     * to be queued again.
     */
    CompletionStage<List<QueuedScripts>> run() {
        if (members.size() == 1) {
            Member only = members.getFirst();
            return only.caller
                    .guard(() -> database.runAlone(only.caller, only.script))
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
        return Requester.repeat(() -> runNext(run).thenApply(reply -> {
                    run.replied(members.get(replies.size()).caller, reply);
                    replies.add(reply);
                    replyBytes += Reply.weightBytes(reply);
                    hasScriptFailed = Reply.isFault(reply) || run.hasFailed();
                    // A killed script is the last, or else the failure of a later one would make it run again.
                    return !hasScriptFailed
                            && !Errors.hasCode(reply, Errors.KILLED)
                            && replies.size() < members.size()
                            && !hasFullReceipt(members.get(replies.size()).caller)
                            && replyBytes < MAX_REPLY_BYTES
                            && run.isSmall()
                            && database.nowNanos() - beganNanos
                                    < (replies.size() < FIRST_SCRIPTS ? MAX_FIRST_NANOS : MAX_NANOS);
                }))
                .thenApply(_ -> Reply.isFault(replies.getLast()) ? replies.getLast() : Reply.OK);
    }

    private static boolean hasFullReceipt(Requester client) {
        HostedCall call = client.hostedCall();
        return call != null && call.isFull();
    }

    private CompletionStage<Reply> runNext(LatchedRun run) {
        Member next = members.get(replies.size());
        return onSchedulerOf(next.caller, () -> next.script.program().run(run.keyspaceFor(next.caller, next.used)));
    }

    private static CompletionStage<Reply> onSchedulerOf(Requester caller, Supplier<CompletionStage<Reply>> start) {
        return CompletableFuture.completedFuture(start)
                .thenComposeAsync(Supplier::get, caller.scheduler()::execute)
                .exceptionally(Errors::of);
    }

    private CompletionStage<List<QueuedScripts>> ended(LatchedRun run, Reply outcome) {
        if (replies.isEmpty() && !run.hasGivenWay() && Reply.isFault(outcome) && needSameLatches()) {
            queued.forEach(each -> each.replies().complete(List.of(outcome)));
            return CompletableFuture.completedFuture(List.of());
        } else if (hasScriptFailed || replies.isEmpty() || run.hasGivenWay()) {
            // A script that was killed, or has reached a limit or a deadline, does not run again.
            return runAlone(hasScriptFailed && !run.hasGivenWay() ? outcome : null, run.needsOwnRun());
        }
        members.subList(0, replies.size()).forEach(each -> database.ran(each.script.scope(), List.copyOf(each.used)));
        if (outcome instanceof Reply.Failed) {
            Collections.fill(replies, outcome);
        }

        int answered = 0;
        for (int from = 0; from < replies.size(); answered++) {
            int to = Math.min(
                    replies.size(), from + queued.get(answered).scripts().size());
            queued.get(answered).replies().complete(replies.subList(from, to));
            from = to;
        }
        return CompletableFuture.completedFuture(queued.subList(answered, queued.size()));
    }

    private boolean needSameLatches() {
        return members.stream()
                        .map(each -> each.script.scope().groups().keySet())
                        .distinct()
                        .count()
                == 1;
    }

    /**
     * Runs the scripts that had begun, and at least the first one of each client, each with a commit of its own. A
     * receipt covers one commit, so of a pipeline with a ticket only the first script runs. The exception is the
     * pipeline whose own script has ended the run, and would end the next one too.
     *
     * @param ofLast the reply of the script that has begun last; null if it runs again too
     */
    private CompletionStage<List<QueuedScripts>> runAlone(@Nullable Reply ofLast, boolean needsOwnRun) {
        int from = 0;
        for (QueuedScripts some : queued) {
            int count =
                    Math.clamp((long) replies.size() - from, 1, some.scripts().size());
            boolean hasLast = from + count == replies.size();
            HostedCall call = some.caller().hostedCall();
            if (call != null && count > 1 && hasLast && (ofLast != null || needsOwnRun)) {
                call.split();
            } else if (call != null) {
                count = 1;
            }
            runInOrder(some, count, some.caller().isGivenBack() ? GIVEN_BACK : hasLast ? ofLast : null);
            from += some.scripts().size();
        }
        return CompletableFuture.allOf(
                        queued.stream().map(QueuedScripts::replies).toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> List.of());
    }

    private void runInOrder(QueuedScripts some, int count, @Nullable Reply ofLast) {
        List<Reply> own = new ArrayList<>(count);
        var _ = Requester.repeat(() -> {
                    ScopedProgram next = some.scripts().get(own.size());
                    CompletionStage<Reply> running = ofLast != null && own.size() == count - 1
                            ? CompletableFuture.completedFuture(ofLast)
                            : onSchedulerOf(some.caller(), () -> database.runAlone(some.caller(), next));
                    return running.thenApply(reply -> own.add(reply) && own.size() < count && !Reply.isFault(reply));
                })
                .thenRun(() -> some.replies().complete(own));
    }
}
