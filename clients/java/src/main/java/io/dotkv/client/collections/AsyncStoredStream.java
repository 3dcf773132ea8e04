package io.dotkv.client.collections;

import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.StreamEntry;
import io.dotkv.client.internal.AsyncLoop;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.AppendEntryRequest;
import io.dotkv.proto.collection.v1.AppendEntryResponse;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.ListStreamGroupsRequest;
import io.dotkv.proto.collection.v1.TrimEntriesRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The calls of {@link StoredStream}, without blocking.
 *
 * @param <V> the type of the values of fields
 */
public final class AsyncStoredStream<V> extends AsyncStoredCollection<StreamEntry<V>> {
    private final Codec<V> codec;

    AsyncStoredStream(CollectionCalls calls, Codec<V> codec) {
        super(calls, Kind.STREAM);
        this.codec = codec;
    }

    /** As {@link StoredStream#append(Map)}. */
    public CompletionStage<String> append(Map<String, V> fields) {
        return append(new StreamEntry<>(
                "",
                fields.entrySet().stream()
                        .map(field -> Map.entry(Bytes.of(field.getKey()), field.getValue()))
                        .toList()));
    }

    /** As {@link StoredStream#append(StreamEntry)}. */
    public CompletionStage<String> append(StreamEntry<V> entry) {
        AppendEntryRequest.Builder request = AppendEntryRequest.newBuilder()
                .setRawKey(calls.key())
                .setConsistency(calls.level())
                .setRequestId(KeySettings.requestId(calls.requestId()))
                .setId(entry.id());
        entry.fields()
                .forEach(field -> request.addFieldsBuilder()
                        .setRawName(Messages.of(field.getKey()))
                        .setRawValue(Messages.encode(codec, field.getValue())));
        return Stages.map(
                calls.once(CollectionServiceGrpc.getAppendEntryMethod(), request.build(), request.getRequestId()),
                AppendEntryResponse::getId);
    }

    /** As {@link StoredStream#removeAll}. */
    public CompletionStage<Integer> removeAll(Collection<String> ids) {
        return calls.remove(Kind.STREAM, Codec.text(), ids);
    }

    /** As {@link StoredStream#trimToSize}. */
    public CompletionStage<Long> trimToSize(long entries) {
        if (entries < 0) {
            throw new IllegalArgumentException("a size is 0 or more, not " + entries);
        }
        return trim(TrimEntriesRequest.newBuilder().setMaxSize(entries));
    }

    /** As {@link StoredStream#trimBelow}. */
    public CompletionStage<Long> trimBelow(String id) {
        return trim(TrimEntriesRequest.newBuilder().setMinId(id));
    }

    /** As {@link StoredStream#groups}. */
    public CompletionStage<List<StreamGroupInfo>> groups() {
        ListStreamGroupsRequest request = ListStreamGroupsRequest.newBuilder()
                .setRawKey(calls.key())
                .setConsistency(calls.readLevel())
                .build();
        return Stages.map(
                calls.read(CollectionServiceGrpc.getListStreamGroupsMethod(), request),
                answer -> answer.getGroupsList().stream()
                        .map(group -> new StreamGroupInfo(
                                Messages.bytes(group.getNameBytes().concat(group.getRawName())),
                                group.getConsumers(),
                                group.getPending(),
                                group.getLastDeliveredId()))
                        .toList());
    }

    private CompletionStage<Long> trim(TrimEntriesRequest.Builder kept) {
        kept.setRawKey(calls.key()).setConsistency(calls.level());
        // Only the first call has the request id of the view.
        CollectionCalls further = new CollectionCalls(calls.caller(), calls.key(), calls.consistency(), "", false);
        AtomicLong removed = new AtomicLong();
        return AsyncLoop.repeat(
                () -> Stages.map(
                        (removed.get() == 0 ? calls : further)
                                .write(
                                        CollectionServiceGrpc.getTrimEntriesMethod(),
                                        id -> kept.setRequestId(id).build()),
                        answer -> {
                            removed.addAndGet(answer.getRemoved());
                            return answer.getMore();
                        }),
                removed::get);
    }

    @Override
    StreamEntry<V> decode(Element element) {
        return ContentMessages.decode(element.getEntry(), codec);
    }
}
