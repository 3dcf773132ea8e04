package io.dotkv.transfer.compare;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.Primaries;
import io.dotkv.transfer.redis.SourceConnection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The connections of one worker to one database of the source or of the target. One thread at a time. */
final class Side implements AutoCloseable {

    private final Primaries primaries;
    private final int database;
    private final Map<Integer, SourceConnection> open = new HashMap<>();

    Side(Primaries primaries, int database) {
        this.primaries = primaries;
        this.database = database;
    }

    int database() {
        return database;
    }

    SourceConnection serverOf(Bytes key) {
        return server(primaries.ownerOf(key));
    }

    private SourceConnection server(int primary) {
        return open.computeIfAbsent(primary, _ -> primaries.connect(primary, database));
    }

    /** Sends one command for each key, with one round trip to each server, and returns the replies. */
    Map<Bytes, @Nullable Object> ask(Collection<Bytes> keys, Function<Bytes, List<?>> command) {
        Map<Bytes, @Nullable Object> replies = new HashMap<>();
        keys.stream().collect(Collectors.groupingBy(primaries::ownerOf)).forEach((primary, owned) -> {
            List<List<?>> commands = new ArrayList<>();
            owned.forEach(key -> commands.add(command.apply(key)));
            server(primary).beginAnew();
            List<@Nullable Object> inOrder = server(primary).calls(commands);
            for (int at = 0; at < owned.size(); at++) {
                replies.put(owned.get(at), inOrder.get(at));
            }
        });
        return replies;
    }

    @Override
    public void close() {
        open.values().forEach(SourceConnection::close);
    }
}
