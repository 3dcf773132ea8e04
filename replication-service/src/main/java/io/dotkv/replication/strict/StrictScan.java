package io.dotkv.replication.strict;

import com.google.common.collect.ImmutableMap;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.StrictOperation.Page;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Lists the strict keys with a prefix. Pages have whole groups, in byte order of their names. Any thread. */
public final class StrictScan {
    private static final int ENTRY_BYTES = 64;

    private final StrictKeys keys;
    private final GroupScan scan;

    public StrictScan(StrictKeys keys, Replication rows) {
        this.keys = keys;
        this.scan = new GroupScan(keys, rows);
    }

    /**
     * Reads up to so many groups.
     *
     * @param token of the page before; empty for the first
     * @param start the name of the group after which a first page begins
     */
    public CompletionStage<Result<Page>> page(Bytes prefix, String token, Bytes start, int groups, long deadlineNanos) {
        GroupScan.Query<Map.Entry<Bytes, Group.Entry>> query = new GroupScan.Query<>(
                "The scan of strict keys",
                KeySpace.KEYS,
                name -> Result.then(
                        keys.read(KeySpace.KEYS.row(name), deadlineNanos),
                        chosen -> Result.done(chosen.group().entries().entrySet().stream()
                                .filter(entry -> entry.getKey().startsWith(prefix))
                                .toList())),
                entry -> (long) ENTRY_BYTES
                        + entry.getKey().length()
                        + entry.getValue().value().length());
        return Result.then(
                scan.page(query, new ListRequest(prefix, token, groups, deadlineNanos), groupPrefixes(prefix), start),
                page -> Result.done(new Page(ImmutableMap.copyOf(page.items()), page.next())));
    }

    /**
     * What the names of the groups begin with that can have a key with this prefix; ascending and disjoint. A key can
     * have its tag behind the prefix, and is then in a group that begins with a brace.
     */
    static List<Bytes> groupPrefixes(Bytes prefix) {
        String text = new String(prefix.array(), StandardCharsets.ISO_8859_1);
        int open = text.indexOf('{');
        if (prefix.isEmpty() || (open >= 0 && text.indexOf('}', open) >= 0)) {
            return List.of(KeySpace.groupOf(prefix));
        }
        Bytes tags = Bytes.wrap((open < 0 ? "{" : text.substring(open)).getBytes(StandardCharsets.ISO_8859_1));
        return Stream.of(prefix, tags).distinct().sorted().toList();
    }
}
