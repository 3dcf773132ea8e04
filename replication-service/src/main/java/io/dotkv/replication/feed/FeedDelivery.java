package io.dotkv.replication.feed;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Failure;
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
                            .ifPresent(next -> add(next, changes));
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

    /** A delete is one change: the state of the key tells that the collections before it are gone. */
    private static void add(WatchAnswer.Change next, List<WatchAnswer.Change> changes) {
        while (next instanceof WatchAnswer.OfKey key
                && !changes.isEmpty()
                && changes.getLast() instanceof WatchAnswer.Cleared cleared
                && cleared.collection().owner().equals(key.key())
                && !key.content()
                        .large()
                        .contains(ElementLeaves.typeOf(cleared.collection().kind()))) {
            changes.removeLast();
        }
        changes.add(next);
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
        ElementRows collection = ElementRows.of(change.key());
        if (collection != null && collection.isControl(change.key())) {
            return LargeCollections.clearMarks(change.row()).stream()
                    .filter(mark -> change.dot().equals(Optional.of(mark.dot())))
                    .findFirst()
                    .map(_ -> new WatchAnswer.Cleared(partition, change.dot(), collection, change.wallMillis()));
        }
        if (collection != null
                && collection.kind() == Kind.STREAM
                && !change.row().leaves().stream().map(ElementLeaves::nameOf).allMatch(StreamRecords::isEntry)) {
            return Optional.empty();
        }
        Content content = Content.of(change.row().liveAt(atMillis).leaves());
        if (collection != null) {
            return content.isEmpty() && change.dot().isEmpty()
                    ? Optional.empty()
                    : Optional.of(ofElement(partition, change, collection, content));
        }
        return (content.isEmpty() || change.isExpiry()) && change.dot().isEmpty()
                ? Optional.empty()
                : Optional.of(new WatchAnswer.OfKey(
                        partition, change.dot(), change.key(), change.wallMillis(), content, change.isExpiry()));
    }

    private static WatchAnswer.Change ofElement(
            PartitionId partition, KeyChange change, ElementRows collection, Content content) {
        return new WatchAnswer.OfElement(
                partition,
                change.dot(),
                collection,
                change.wallMillis(),
                collection.digestIn(change.key()),
                change.row().leaves().stream()
                        .filter(leaf -> !Marks.isMark(leaf))
                        .findFirst()
                        .filter(_ -> collection.kind().hasNames())
                        .map(ElementLeaves::nameOf),
                content.isEmpty()
                        ? Optional.empty()
                        : Optional.of(content.asPartOf(ElementLeaves.typeOf(collection.kind()))));
    }

    /** The history lacks the elements that were written before it began, so it cannot tell a large collection. */
    static Result<Content> content(Row row) {
        if (!Content.largeIn(row.leaves()).isEmpty() || PageLeaves.needRows(row.leaves())) {
            return new Result.NotApplied<>(new Failure(
                    Failure.Reason.NO_HISTORY,
                    PageLeaves.needRows(row.leaves())
                            ? "The key had a string at that time whose pages the history does not hold: it was beyond the limit of a value, or began before the history."
                            : "The key had a large collection at that time, of which the history has only the changes. Read these"
                                    + " with a watch of events, or with `dotkv history`."));
        }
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
