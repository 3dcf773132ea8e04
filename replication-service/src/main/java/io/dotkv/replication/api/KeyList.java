package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Kind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answer to a {@link KeyQuery}. It can be empty although more keys follow.
 *
 * @param keys in the order of the listing
 * @param counted how many further keys the page has passed without naming them
 * @param next null after the last page
 */
public record KeyList(
        List<ListedKey> keys, long counted, @Nullable KeyPlace next) {
    public static final KeyList NONE = new KeyList(List.of(), 0, null);

    /**
     * @param key the name in its database
     * @param kinds its Redis types; empty if Redis commands cannot see it, and all if it is uncommitted
     * @param mayHaveExpired whether the key is so near its expiry, or past it, that its home has to be asked
     */
    public record ListedKey(Bytes key, Set<Kind> kinds, boolean mayHaveExpired) {
        public ListedKey(Bytes key, Set<Kind> kinds) {
            this(key, kinds, false);
        }
    }
}
