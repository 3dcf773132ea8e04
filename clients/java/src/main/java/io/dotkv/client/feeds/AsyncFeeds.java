package io.dotkv.client.feeds;

import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.DeleteGroupRequest;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.ReadAtRequest;
import java.time.Instant;
import java.util.concurrent.CompletionStage;

/**
 * {@link Feeds} with stages in place of blocking. They complete on the client's I/O thread. Any thread.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class AsyncFeeds<K, V> {
    private final Caller caller;
    private final Codec<K> keys;
    private final Codec<V> values;

    AsyncFeeds(Caller caller, Codec<K> keys, Codec<V> values) {
        this.caller = caller;
        this.keys = keys;
        this.values = values;
    }

    /** See {@link Feeds#watch}. */
    public CompletionStage<AsyncWatch<K, V>> watch(WatchOptions options) {
        return AsyncWatch.open(caller, options, keys, values);
    }

    /** See {@link Feeds#history}. */
    public CompletionStage<AsyncWatch<K, V>> history(K key) {
        return watch(WatchOptions.key(keys.encode(key))
                .events()
                .elements()
                .fromBeginning()
                .untilCaughtUp());
    }

    /** See {@link Feeds#readAt}. */
    public CompletionStage<Content<V>> readAt(K key, Instant time) {
        ReadAtRequest request = ReadAtRequest.newBuilder()
                .setRawKey(Messages.encode(keys, key))
                .setTime(Times.message(time))
                .build();
        return Stages.map(
                caller.call(
                        Call.read(FeedServiceGrpc.getReadAtMethod(), request).about(request.getRawKey())),
                answer -> ContentMessages.decode(answer.getContent(), values));
    }

    /** See {@link Feeds#commit}. */
    public CompletionStage<Void> commit(String group, String token) {
        CommitRequest request = CommitRequest.newBuilder()
                .setGroupBytes(StrictRows.name(group))
                .setToken(token)
                .build();
        return Stages.done(caller.call(Call.write(FeedServiceGrpc.getCommitMethod(), request, "")));
    }

    /** See {@link Feeds#deleteGroup}. */
    public CompletionStage<Void> deleteGroup(String group) {
        DeleteGroupRequest request = DeleteGroupRequest.newBuilder()
                .setGroupBytes(StrictRows.name(group))
                .build();
        return Stages.done(caller.call(Call.write(FeedServiceGrpc.getDeleteGroupMethod(), request, "")));
    }
}
