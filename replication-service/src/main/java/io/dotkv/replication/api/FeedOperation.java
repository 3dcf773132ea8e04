package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.types.Content;
import io.dotkv.replication.api.Access.Role;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;

/** An operation on a change feed, a consumer group, or the history. */
public sealed interface FeedOperation<R> extends Operation<R> {

    /**
     * Passes changes to a sink until it is cancelled or has caught up. Its value is the last answer.
     *
     * @param keys for strict keys, the filter selects the groups of these keys
     * @param start the user of a consumer group is the caller, whatever this says
     * @param sinceMillis changes from before this wall time are left out
     */
    record Follow(
            FeedFilter keys,
            boolean isStrict,
            Watch.Start start,
            long sinceMillis,
            boolean endsCaughtUp,
            AnswerSink<WatchAnswer> sink)
            implements FeedOperation<WatchAnswer> {

        /** What the watched keys begin with, or the names of their groups. */
        public Bytes prefix() {
            return isStrict ? KeySpace.groupOf(keys.prefix()) : keys.prefix();
        }

        @Override
        public List<Access> access() {
            return start instanceof Watch.InGroup group
                    ? List.of(Role.READ.on(prefix()), Role.READ.on(group.name()))
                    : List.of(Role.READ.on(prefix()));
        }

        @Override
        public boolean lasts() {
            return true;
        }
    }

    /** Stores the positions of a token in a consumer group. The value is always true. */
    record Commit(Bytes group, String token, long deadlineNanos) implements FeedOperation<Boolean> {

        @Override
        public List<Access> access() {
            return List.of(Role.READ.on(group));
        }
    }

    /** Forgets the filter, the owner and the positions of a consumer group. The value is always true. */
    record DeleteGroup(Bytes group, long deadlineNanos) implements FeedOperation<Boolean> {

        @Override
        public List<Access> access() {
            return List.of(Role.WRITE.on(group));
        }
    }

    /** Lists the consumer groups that the caller owns, or all for an operator. Any user may ask. */
    record ListGroups(ListRequest page) implements FeedOperation<Listing<GroupReport>> {

        @Override
        public List<Access> access() {
            return List.of();
        }
    }

    /** Reads what a key held at a wall time. */
    record ReadAt(Key key, long wallMillis, long deadlineNanos) implements FeedOperation<Content> {

        @Override
        public List<Access> access() {
            return List.of(Role.READ.on(key.bytes()));
        }
    }
}
