package io.dotkv.redis.database;

import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.SpillCommands;
import io.dotkv.replication.api.StagedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands of an available database to the client API, and turns failures into error replies. Outside database 0,
 * a key is {@linkplain DatabaseKeys stored} with a prefix that names its database. This class adds the prefix to the
 * key of each request, but does not look at arguments or replies. So no verb may have a key in its arguments or its
 * reply.
 *
 * @param holder the number that identifies the program's latches; 0 outside of programs
 * @param epochs null outside of programs
 * @param isWhole whether it sends the calls of a {@link WholeCall}
 */
record CommandSender(
        Databases databases,
        int database,
        Requester caller,
        long holder,
        @Nullable ProgramEpochs epochs,
        boolean isWhole) {

    private static final long CALL_BYTES = 640 << 10;

    /** The commit of spilled writes gets this much more time for each of their bytes, to copy them to the replicas. */
    private static final long COPY_NANOS = 100;

    private static final List<Executed> WITHOUT_ROOM =
            List.of(new Executed(ReplyRoom.NO_ROOM, Executed.Effect.NONE, 0));

    /**
     * Runs the requests in order, and gives their results. It may stop early, but runs at least the first request.
     *
     * @param instantMillis the wall time at which the commands take place; 0 for the present time of each replica
     * @param staged collects the changes for a later {@link #commit}; null if each result waits until its change has
     *     reached the level
     */
    CompletionStage<List<Executed>> send(
            List<? extends KeyRequest> requests, long instantMillis, @Nullable StagedWrites staged) {
        CompletableFuture<List<Executed>> ended = new CompletableFuture<>();
        ReplyRoom.Hold hold = caller.room().hold();
        start(requests, instantMillis, staged, false, ended::complete);
        return caller.inNextTask(ended).whenComplete((_, _) -> hold.close());
    }

    /**
     * Works like {@link #send}, but passes the results to {@code onEnd} on any thread. The caller must have a hold of
     * its room.
     *
     * @param givesWay whether a command without room gets {@link ReplyRoom#NO_ROOM} instead of waiting
     */
    void start(
            List<? extends KeyRequest> requests,
            long instantMillis,
            @Nullable StagedWrites staged,
            boolean givesWay,
            Consumer<List<Executed>> onEnd) {
        new Sending(this, instantMillis, staged, givesWay, onEnd).reserve(requests, 0);
    }

    private record Sending(
            CommandSender sender,
            long instantMillis,
            @Nullable StagedWrites staged,
            boolean givesWay,
            Consumer<List<Executed>> onEnd) {

        void reserve(List<? extends KeyRequest> requests, long replyBytes) {
            ReplyRoom room = sender.caller.room();
            if (requests.getFirst() instanceof LatchRequest || room.tryReserve(replyBytes)) {
                call(requests);
            } else if (givesWay) {
                onEnd.accept(WITHOUT_ROOM);
            } else {
                var _ = room.reserve(replyBytes).thenAccept(hasRoom -> {
                    if (hasRoom) {
                        call(requests);
                    } else {
                        onEnd.accept(WITHOUT_ROOM);
                    }
                });
            }
        }

        private void call(List<? extends KeyRequest> requests) {
            sender.caller.room().called();
            sender.caller.start(sender.operation(requests, instantMillis, staged), result -> {
                if (!sender.isWhole && maySplit(requests, result)) {
                    call(firstHalf(requests));
                } else {
                    take(requests, result);
                }
            });
        }

        /** The results end before a command whose reply has had no room. If that is the first, it is sent again. */
        private void take(List<? extends KeyRequest> requests, Result<List<Result<Executed>>> ofAll) {
            List<Result<Executed>> results = ofAll instanceof Result.Done ? ofAll.orElseThrow() : List.of();
            for (int at = 0; at < results.size(); at++) {
                if (results.get(at) instanceof Result.NotApplied<Executed>(Failure failure)
                        && failure.detail() instanceof Failure.NeedsRoom(long bytes)) {
                    sender.caller.room().expect(bytes);
                    if (at == 0) {
                        // The reply may grow until it is made again.
                        reserve(requests, bytes + bytes / 8);
                    } else {
                        onEnd.accept(executed(requests, ofAll).subList(0, at));
                    }
                    return;
                }
            }
            if (!results.isEmpty() && results.size() < requests.size()) {
                // The room may have ended the call. Many short calls would each count against the user's rate.
                sender.caller.room().expect(CALL_BYTES);
            }
            onEnd.accept(executed(requests, ofAll));
        }
    }

    /** The sender for the commands of another client in the same program. */
    CommandSender of(Requester other) {
        return new CommandSender(databases, database, other, holder, epochs, isWhole);
    }

    /**
     * Commits staged changes, and passes the result to {@code onEnd} on any thread.
     *
     * @param others the further clients whose changes are among them
     */
    void commit(
            StagedWrites staged,
            Set<Requester> others,
            List<ProgramTicket.Answered> receipts,
            Consumer<Result<Integer>> onEnd) {
        CommitCommands commit = new CommitCommands(
                staged,
                databases.settings().level(),
                holder,
                databases.deadlineNanos() + staged.spilledBytes() * COPY_NANOS,
                Objects.requireNonNull(epochs),
                receipts);
        caller.start(commit, result -> {
            if (result instanceof Result.Done<Integer>(Integer copies)) {
                others.forEach(other -> other.shared(commit, copies));
            }
            onEnd.accept(result);
        });
    }

    /** Has staged changes moved to the disk, and passes the result to {@code onEnd} on any thread. */
    void spill(StagedWrites staged, Consumer<Result<Boolean>> onEnd) {
        caller.start(
                new SpillCommands(
                        staged,
                        databases.settings().level(),
                        holder,
                        databases.deadlineNanos(),
                        Objects.requireNonNull(epochs)),
                onEnd);
    }

    private RunCommands operation(
            List<? extends KeyRequest> requests, long instantMillis, @Nullable StagedWrites staged) {
        return new RunCommands(
                database == 0 ? requests : requests.stream().map(this::stored).toList(),
                databases.settings().level(),
                caller.newId(),
                holder,
                instantMillis,
                staged,
                false,
                false,
                databases.deadlineNanos(),
                epochs,
                caller.needsDeltas(),
                requests.getFirst() instanceof LatchRequest
                        ? Long.MAX_VALUE
                        : caller.room().leftBytes(),
                isWhole);
    }

    /**
     * Whether several requests were denied as a whole for lack of a role, although some of them may be allowed. The
     * first half is then sent alone, and so on, until the requests are allowed or only one is left.
     */
    private static boolean maySplit(List<? extends KeyRequest> requests, Result<?> result) {
        return requests.size() > 1
                && result instanceof Result.NotApplied<?>(Failure failure)
                && failure.reason() == Failure.Reason.DENIED;
    }

    private static List<? extends KeyRequest> firstHalf(List<? extends KeyRequest> requests) {
        return requests.subList(0, requests.size() / 2);
    }

    private KeyRequest stored(KeyRequest request) {
        Key key = DatabaseKeys.stored(database, request.key());
        return switch (request) {
            case Command command -> new Command(command.verb(), key, command.arguments());
            case LatchRequest latch -> new LatchRequest(latch.action(), latch.target(), key, latch.note());
        };
    }

    /** Sends any number of latch requests, in as many calls as they need, and gives the reply to each. */
    CompletionStage<List<Reply>> sendAll(List<LatchRequest> requests) {
        List<Reply> replies = new ArrayList<>(requests.size());
        return Requester.repeat(() -> {
                    int from = replies.size();
                    return from == requests.size()
                            ? CompletableFuture.completedFuture(false)
                            : send(requests.subList(from, Database.endOfCall(requests, from)), 0, null)
                                    .thenApply(some -> replies.addAll(Lists.transform(some, Executed::reply)));
                })
                .thenApply(_ -> replies);
    }

    private static List<Executed> executed(List<? extends KeyRequest> requests, Result<List<Result<Executed>>> ofAll) {
        if (ofAll instanceof Result.Failed<?> failed) {
            return requests.stream().map(each -> Errors.executed(each, failed)).toList();
        }
        List<Result<Executed>> results = ofAll.orElseThrow();
        List<Executed> all = new ArrayList<>(results.size());
        for (Result<Executed> result : results) {
            all.add(
                    switch (result) {
                        case Result.Done<Executed>(Executed done) -> done;
                        case Result.Failed<Executed> failed -> Errors.executed(requests.get(all.size()), failed);
                    });
        }
        return all;
    }
}
