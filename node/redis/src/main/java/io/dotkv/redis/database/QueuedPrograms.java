package io.dotkv.redis.database;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A program of one client, or consecutive ones whose keys have one home.
 *
 * @param groups one key of each group that the programs name, by the name of the group
 * @param replies gets those of the first programs, at least one, on any thread. The other programs have had no effect
 */
record QueuedPrograms(
        Requester caller,
        List<ScopedProgram> programs,
        SortedMap<Bytes, Bytes> groups,
        CompletableFuture<List<Reply>> replies) {

    static QueuedPrograms of(Requester caller, List<ScopedProgram> programs) {
        SortedMap<Bytes, Bytes> groups = new TreeMap<>();
        programs.forEach(each -> groups.putAll(each.scope().groups()));
        return new QueuedPrograms(caller, programs, groups, new CompletableFuture<>());
    }

    Bytes anyKey() {
        return groups.firstEntry().getValue();
    }
}
