package io.dotkv.redis.keys;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.session.Session;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Has the homes list and delete the keys of an available database, by a {@link PartitionFlush} for each partition. The
 * partitions are divided among a few <i>lanes</i> with one call each, so that listing, deleting and syncing overlap.
 */
final class HomeFlush {
    private static final int LANES = 4;
    private static final int PARTITIONS_PER_CALL = 32;

    private final Session session;
    private final int database;
    private final Runnable onChange;
    private boolean isGivenUp;

    HomeFlush(Session session, int database, Runnable onChange) {
        this.session = session;
        this.database = database;
        this.onChange = onChange;
    }

    /** Gives false if keys may be left. The stage completes only when no call is under way. */
    CompletionStage<Boolean> run() {
        Partitioning partitioning = session.databases().partitioning();
        if (partitioning == null) {
            return CompletableFuture.completedFuture(false);
        }
        List<Command> flushes = Lists.transform(partitioning.nameInEachPartition(database), PartitionFlush::of);
        return CompletableFuture.allOf(Lists.partition(flushes, Math.ceilDiv(flushes.size(), LANES)).stream()
                        .map(lane -> runLane(new ArrayDeque<>(lane)).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                // This node may have begun with a rule that was replaced already.
                .thenApply(_ ->
                        !isGivenUp && partitioning.equals(session.databases().partitioning()));
    }

    private CompletionStage<Void> runLane(Deque<Command> left) {
        return Requester.repeat(() -> {
                    CommandException.unless(!session.isClosed(), "ERR the client has gone");
                    List<Command> next = Lists.newArrayList(Iterables.limit(left, PARTITIONS_PER_CALL));
                    return session.databases()
                            .get(database)
                            .run(session.caller(), next)
                            .thenApply(answers -> {
                                answers.forEach(answer -> take(answer, left));
                                return !isGivenUp && !left.isEmpty();
                            });
                })
                .whenComplete((_, thrown) -> isGivenUp |= thrown != null);
    }

    private void take(Executed answer, Deque<Command> left) {
        if (answer.effect() != Executed.Effect.NONE || Reply.hasCause(answer.reply(), Reply.Cause.UNKNOWN)) {
            onChange.run();
        }
        left.removeFirst();
        Reply reply = Errors.orThrow(answer.reply());
        if (reply instanceof Reply.Bulk(Bytes last)) {
            left.addFirst(PartitionFlush.behind(last));
        } else {
            isGivenUp |= !reply.equals(PartitionFlush.DONE);
        }
    }
}
