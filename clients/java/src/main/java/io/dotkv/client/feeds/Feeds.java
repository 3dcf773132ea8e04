package io.dotkv.client.feeds;

import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.internal.Blocking;
import io.dotkv.client.internal.Caller;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/**
 * Change feeds, consumer groups and the history of keys.
 *
 * <pre>{@code
 * try (Watch<String, String> watch = db.feeds().watch(WatchOptions.prefix("orders/"))) {
 *     watch.changes().forEach(System.out::println);
 * }
 * }</pre>
 *
 * <p>Events and the history need nodes that retain the keys; otherwise they are refused with the reason {@code
 * NO_HISTORY}. Any thread.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class Feeds<K, V> {
    private final AsyncFeeds<K, V> async;

    /** No part of the API. */
    public Feeds(Caller caller, Codec<K> keys, Codec<V> values) {
        this.async = new AsyncFeeds<>(caller, keys, values);
    }

    /** The same calls without blocking. */
    public AsyncFeeds<K, V> async() {
        return async;
    }

    /**
     * Opens a watch, and returns when a node has answered, which can take a second. A watch from now on has the changes
     * after its first token. Unless partitions are unavailable, those are all that follow this call.
     */
    public Watch<K, V> watch(WatchOptions options) {
        return await(async.watch(options));
    }

    /** Opens a watch of the writes of a key that are kept, oldest first. It ends behind the last one. */
    public Watch<K, V> history(K key) {
        return await(async.history(key));
    }

    /** The watch can open between an interruption and the cancellation that follows it. */
    private Watch<K, V> await(CompletionStage<AsyncWatch<K, V>> opening) {
        try {
            return new Watch<>(Blocking.await(opening));
        } catch (RuntimeException failure) {
            var unused = opening.thenAccept(AsyncWatch::close);
            throw failure;
        }
    }

    /** A key as it was at a time, by the clocks of the writers. Empty if it was deleted or had expired. */
    public Content<V> readAt(K key, Instant time) {
        return Blocking.await(async.readAt(key, time));
    }

    /**
     * Stores the position of a member of a consumer group. Call it when all changes before the token are processed. It
     * never undoes a later commit.
     */
    public void commit(String group, String token) {
        Blocking.await(async.commit(group, token));
    }

    /** Forgets a consumer group. Stop its members first. */
    public void deleteGroup(String group) {
        Blocking.await(async.deleteGroup(group));
    }
}
