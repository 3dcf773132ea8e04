package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Consecutive scripts of one client, whose keys have one home.
 *
 * @param groups one key of each group that the scripts name, by the name of the group
 * @param replies gets those of the first scripts, at least one, on any thread. The other scripts have had no effect
 */
record QueuedScripts(
        Requester caller,
        List<ScopedProgram> scripts,
        SortedMap<Bytes, Bytes> groups,
        CompletableFuture<List<Reply>> replies) {

    static QueuedScripts of(Requester caller, List<ScopedProgram> scripts) {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        scripts.forEach(each -> groups.putAll(each.scope().groups()));
        return new QueuedScripts(caller, scripts, groups, new CompletableFuture<>());
    }

    Bytes anyKey() {
        return groups.firstEntry().getValue();
    }
}
