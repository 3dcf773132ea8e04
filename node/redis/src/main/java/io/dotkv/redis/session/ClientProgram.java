package io.dotkv.redis.session;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Key;
import io.dotkv.redis.Request;
import java.util.Collections;
import java.util.List;
import java.util.SequencedMap;

/**
 * A script or transaction as a client has sent it.
 *
 * @param database the one that is selected when it begins
 * @param requests those between {@code MULTI} and {@code EXEC}, those of a {@link ScriptPipeline}, or else only one
 * @param watched the keys of {@code WATCH}, with their versions at that time
 */
public record ClientProgram(
        int database, List<Request> requests, boolean isTransaction, SequencedMap<Key, Reply> watched) {

    /** A request that stands alone. */
    public ClientProgram(int database, Request request) {
        this(database, List.of(request), false, Collections.emptySortedMap());
    }

    /** About how much memory a watched key holds, with its version. */
    public static long watchedBytes(Key key) {
        return 160L + key.bytes().length();
    }

    /** About how much memory its requests and watched keys hold. */
    public long sizeBytes() {
        long bytes = 0;
        for (Request request : requests) {
            bytes += request.sizeBytes();
        }
        for (Key key : watched.keySet()) {
            bytes += watchedBytes(key);
        }
        return bytes;
    }

    /** Whether it has several scripts, so that its reply is an array with the replies of the first ones. */
    public boolean isPipeline() {
        return !isTransaction && requests.size() > 1;
    }
}
