package io.dotkv.client.feeds;

import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Pages;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An open watch. It delivers each change at least once. After a break it continues by itself through another node,
 * through outages of any length.
 *
 * <p>The consumer pulls: a batch is read from the connection only when it is asked for, and the node waits meanwhile.
 * So a slow consumer takes no memory. It has one consumer; any thread may close it.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class Watch<K, V> implements AutoCloseable {
    private final AsyncWatch<K, V> async;

    Watch(AsyncWatch<K, V> async) {
        this.async = async;
    }

    /** The same watch without blocking. */
    public AsyncWatch<K, V> async() {
        return async;
    }

    /**
     * Waits for the next batch. Empty when the watch is closed, or has caught up and was to end then.
     *
     * <p>It throws when a node refuses the watch, a codec refuses a change, the thread is interrupted, or the client is
     * closed. The watch has ended then.
     */
    public Optional<ChangeBatch<K, V>> next() {
        try {
            return Blocking.await(async.next());
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** All that {@link #next} returns. Closing the stream closes the watch. */
    public Stream<ChangeBatch<K, V>> batches() {
        return Pages.<ChangeBatch<K, V>>stream(before -> {
                    Optional<ChangeBatch<K, V>> next = next();
                    return new Page<>(
                            next.stream().toList(),
                            next.map(batch -> batch.token().orElse("")));
                })
                .onClose(this::close);
    }

    /** The changes of all batches, for a consumer that needs no tokens. Closing the stream closes the watch. */
    public Stream<KeyChange<K, V>> changes() {
        return batches().flatMap(batch -> batch.changes().stream());
    }

    /** Ends the watch. A consumer that waits gets no batch. */
    @Override
    public void close() {
        async.close();
    }
}
