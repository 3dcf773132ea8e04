package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.Content;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.KeyChange;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changes of one feed to its client. It asks the feed for an answer only when the client has taken the one
 * before. Any thread.
 */
final class FeedDelivery {

    private final Feed feed;
    private final FeedOperation.Follow follow;
    private final Principal caller;
    private final String clusterId;
    private final Clock clock;
    private final CompletableFuture<Result<WatchAnswer>> end = new CompletableFuture<>();

    FeedDelivery(Feed feed, FeedOperation.Follow follow, Principal caller, String clusterId, Clock clock) {
        this.feed = feed;
        this.follow = follow;
        this.caller = caller;
        this.clusterId = clusterId;
        this.clock = clock;
    }

    CompletionStage<Result<WatchAnswer>> start() {
        var _ = end.whenComplete((last, cancelled) -> feed.close());
        next();
        return end;
    }

    private void next() {
        var _ = feed.next()
                .thenCompose(batch -> deliver(batch.flatMap(this::changes)))
                .whenComplete((goesOn, defect) -> {
                    if (defect != null) {
                        end.completeExceptionally(defect);
                    } else if (goesOn) {
                        next();
                    } else {
                        end.cancel(false);
                    }
                });
    }

    private CompletionStage<Boolean> deliver(Result<WatchAnswer> answer) {
        if (!end.isDone()
                && answer instanceof Result.Done<WatchAnswer>(WatchAnswer changes)
                && !(follow.endsCaughtUp() && changes.isCaughtUp())) {
            return follow.sink().send().apply(changes);
        }
        // The member leaves first, so that the next watch of its client finds the group without it.
        feed.close();
        end.complete(answer);
        return CompletableFuture.completedFuture(false);
    }

    private Result<WatchAnswer> changes(FeedBatch batch) {
        List<WatchAnswer.Change> changes = new ArrayList<>();
        try {
            for (FeedPage page : batch.pages()) {
                if (page.isResync()) {
                    changes.add(new WatchAnswer.Resync(page.partition()));
                }
                for (KeyChange change : page.changes()) {
                    shown(page.partition(), change, batch.groups().get(change.key()))
                            .ifPresent(changes::add);
                }
            }
        } catch (MalformedException e) {
            return undecodable(e);
        }
        return new Result.Done<>(new WatchAnswer(
                clusterId,
                changes,
                batch.token(),
                batch.isCaughtUp(),
                batch.behind(),
                batch.stalled(),
                batch.unavailable()));
    }

    /** A snapshot has no deleted keys. */
    private Optional<WatchAnswer.Change> shown(PartitionId partition, KeyChange change, @Nullable Group group)
            throws MalformedException {
        if (change.wallMillis() < follow.sinceMillis()) {
            return Optional.empty();
        } else if (group != null) {
            // Keys that share a tag with the watched ones can have another prefix.
            Map<Bytes, Group.Entry> readable =
                    Maps.filterKeys(group.entries(), key -> caller.has(Access.Role.READ.on(key)));
            boolean isDeleted = group.entries().isEmpty();
            return isDeleted && change.dot().isEmpty()
                    ? Optional.empty()
                    : Optional.of(new WatchAnswer.OfGroup(
                            partition, change.dot(), KeySpace.KEYS.nameOf(change.key()), readable, isDeleted));
        }
        long atMillis = change.wallMillis() != 0 ? change.wallMillis() : clock.wallMillis();
        Content content = Content.of(change.row().liveAt(atMillis).leaves());
        return (content.isEmpty() || change.isExpiry()) && change.dot().isEmpty()
                ? Optional.empty()
                : Optional.of(new WatchAnswer.OfKey(
                        partition, change.dot(), change.key(), change.wallMillis(), content, change.isExpiry()));
    }

    static Result<Content> content(Row row) {
        try {
            return new Result.Done<>(Content.of(row.leaves()));
        } catch (MalformedException e) {
            return undecodable(e);
        }
    }

    private static <T> Result<T> undecodable(MalformedException cause) {
        return new Result.NotApplied<>(FailureMessages.unknownType("The watch", String.valueOf(cause.getMessage())));
    }
}
