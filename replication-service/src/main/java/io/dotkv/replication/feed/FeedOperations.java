package io.dotkv.replication.feed;

import static io.dotkv.replication.strict.StrictOperations.told;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.GroupUser;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.Watch;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.replication.strict.GroupScan;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.concurrent.CompletionStage;

/** Carries out the operations of clients on feeds, consumer groups and the history. */
public final class FeedOperations {

    private final Feeds feeds;
    private final GroupScan scan;
    private final Clock clock;

    public FeedOperations(Feeds feeds, GroupScan scan, Clock clock) {
        this.scan = scan;
        this.feeds = feeds;
        this.clock = clock;
    }

    /** Any thread. */
    public CompletionStage<?> begin(Principal caller, FeedOperation<?> operation) {
        return switch (operation) {
            case FeedOperation.Follow follow -> follow(caller, follow);
            case FeedOperation.Commit(Bytes group, String token, long deadlineNanos) ->
                told(
                        feeds.groups().commit(group, userOf(caller, group), token, deadlineNanos),
                        _ -> new Result.Done<>(true));
            case FeedOperation.DeleteGroup(Bytes group, long deadlineNanos) ->
                told(feeds.groups().delete(group, deadlineNanos), _ -> new Result.Done<>(true));
            case FeedOperation.ListGroups(ListRequest page) -> feeds.reports().list(scan, caller, page);
            case FeedOperation.ReadAt(Key key, long wallMillis, long deadlineNanos) ->
                feeds.readAt(key, wallMillis, deadlineNanos).thenApply(read -> read.flatMap(FeedDelivery::content));
        };
    }

    private CompletionStage<Result<WatchAnswer>> follow(Principal caller, FeedOperation.Follow follow) {
        FeedFilter rows = new FeedFilter(
                follow.keys().mode(),
                follow.isStrict() ? KeySpace.KEYS.prefix().concat(follow.prefix()) : follow.prefix(),
                follow.keys().isExact(),
                follow.keys().hasElements() && !follow.isStrict());
        Watch.Start start = follow.start() instanceof Watch.InGroup group
                ? new Watch.InGroup(group.name(), userOf(caller, group.name()))
                : follow.start();
        Result<Feed> opened = feeds.open(
                new Watch(rows, start, follow.endsCaughtUp()), follow.sink().space());
        if (start instanceof Watch.FromToken from) {
            from.forget();
        }
        return switch (opened) {
            case Result.Done<Feed>(Feed feed) ->
                new FeedDelivery(feed, follow, caller, feeds.clusterId(), clock).start();
            case Result.Failed<Feed> failed -> Result.refused(failed.failure());
        };
    }

    private static GroupUser userOf(Principal caller, Bytes group) {
        return new GroupUser(caller.name(), caller.has(Access.Role.WRITE.on(group)));
    }
}
