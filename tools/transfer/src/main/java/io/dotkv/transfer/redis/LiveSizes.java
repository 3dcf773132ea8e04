package io.dotkv.transfer.redis;

import com.google.common.collect.Lists;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures the keys of a running Redis. It reads the length of a string, and all elements of a collection, since no
 * command tells the longest of them.
 */
public final class LiveSizes {

    private static final int CONNECTIONS = 8;

    private final Primaries servers;
    private final Consumer<KeySize> measured;
    private final BiConsumer<KeySize, String> unreadable;
    private final Semaphore turnOfLargeValues = new Semaphore(1);

    /** Several threads call the listeners at once. The second gets the keys that cannot be read, with the reason. */
    public LiveSizes(Primaries servers, Consumer<KeySize> measured, BiConsumer<KeySize, String> unreadable) {
        this.servers = servers;
        this.measured = measured;
        this.unreadable = unreadable;
    }

    /** @throws SourceException if a server cannot be read */
    public void measure(int database) throws InterruptedException {
        for (int primary = 0; primary < servers.count(); primary++) {
            List<SourceConnection> connections = new ArrayList<>();
            try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
                while (connections.size() < CONNECTIONS) {
                    connections.add(servers.connect(primary, database));
                }
                var _ = servers.scan(primary, database, "*", keys -> {
                    List<Future<?>> tasks = new ArrayList<>();
                    for (List<Bytes> share : Lists.partition(keys, keys.size() / CONNECTIONS + 1)) {
                        SourceConnection server = connections.get(tasks.size());
                        tasks.add(workers.submit(() -> measureKeys(server, database, share)));
                    }
                    await(tasks);
                    return true;
                });
            } finally {
                connections.forEach(SourceConnection::close);
            }
        }
    }

    private static void await(List<Future<?>> tasks) throws InterruptedException {
        for (Future<?> task : tasks) {
            try {
                var _ = task.get();
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof SourceException gone ? gone : new IllegalStateException(failed);
            }
        }
    }

    private void measureKeys(SourceConnection server, int database, List<Bytes> keys) {
        server.beginAnew();
        List<KeySize> found = new ArrayList<>();
        try {
            List<@Nullable Object> types = server.calls(commands("TYPE", keys));
            List<Bytes> strings = new ArrayList<>();
            for (int at = 0; at < keys.size(); at++) {
                String type = SourceConnection.text(types.get(at));
                if (type.equals("string")) {
                    strings.add(keys.get(at));
                } else {
                    collection(server, KeySize.of(database, keys.get(at), type)).ifPresent(found::add);
                }
            }
            List<@Nullable Object> lengths = server.calls(commands("STRLEN", strings));
            for (int at = 0; at < strings.size(); at++) {
                found.add(KeySize.of(database, strings.get(at), "string")
                        .plus(0, SourceConnection.number(lengths.get(at))));
            }
            found.forEach(measured);
        } catch (NotImported error) {
            if (keys.size() == 1) {
                unreadable.accept(KeySize.of(database, keys.getFirst(), ""), String.valueOf(error.getMessage()));
            } else {
                keys.forEach(key -> measureKeys(server, database, List.of(key)));
            }
        }
    }

    private static List<List<?>> commands(String command, List<Bytes> keys) {
        return keys.stream().<List<?>>map(key -> List.of(command, key)).toList();
    }

    /** Empty if the key is gone. */
    private Optional<KeySize> collection(SourceConnection server, KeySize empty) {
        try {
            return LiveKey.open(server, turnOfLargeValues, empty.key()).map(key -> sizeOf(key, empty));
        } catch (NotImported left) {
            if (left.why() == NotImported.Why.TYPE) {
                return Optional.of(empty);
            } else if (left.why() == NotImported.Why.TOO_LARGE) {
                return Optional.of(empty.plus(0, SourceKey.MAX_VALUE_BYTES + 1));
            }
            throw left;
        }
    }

    private static KeySize sizeOf(SourceKey key, KeySize empty) {
        KeySize size = empty;
        try (key) {
            for (List<SourceItem> page = key.next(); !page.isEmpty(); page = key.next()) {
                for (SourceItem item : page) {
                    size = key.kind() == StoredKind.LIST
                            ? size.plus(0, item.first().size())
                            : size.plus(item.first().size(), item.second().size());
                }
            }
        }
        return size;
    }
}
