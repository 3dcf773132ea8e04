package io.dotkv.replication.api;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.strict.KeySpace;

/**
 * What a consumer asks for.
 *
 * @param filter for strict keys, on the keys of the rows of their groups
 * @param endsCaughtUp whether the consumer stops when it has caught up. It then is not told so while a partition has no
 *     majority, or belongs to a member of its group that may be dead
 */
public record Watch(FeedFilter filter, Start start, boolean endsCaughtUp) {
    /** One that goes on. */
    public Watch(FeedFilter filter, Start start) {
        this(filter, start, false);
    }

    /** Where it begins. */
    public sealed interface Start {}

    /** With the changes after the first answer that has a token. */
    public record FromNow() implements Start {}

    /** With a snapshot, or with the oldest event that is kept. */
    public record FromBeginning() implements Start {}

    /** Behind the answer that had this token. */
    public static final class FromToken implements Start {
        private String token;

        public FromToken(String token) {
            this.token = token;
        }

        public String token() {
            return token;
        }

        /**
         * Drops the token once it is decoded. It is larger than an idle watch, whose operation lives as long as the
         * watch.
         */
        public void forget() {
            token = "";
        }
    }

    /** As a member of a consumer group, at its committed positions. */
    public record InGroup(Bytes name, GroupUser user) implements Start {}

    public boolean isStrict() {
        return filter.prefix().startsWith(KeySpace.KEYS.prefix());
    }

    /** Binds tokens and groups to the filter. */
    public long hash() {
        return hashOf(filter);
    }

    public static long hashOf(FeedFilter filter) {
        return Hashing.murmur3_128()
                .newHasher()
                .putBoolean(filter.mode() == FeedFilter.Mode.STATES)
                .putBoolean(filter.isExact())
                .putBytes(filter.prefix().array())
                .hash()
                .asLong();
    }
}
