package io.dotkv.client.collections;

import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.ExpireFieldsRequest;
import io.dotkv.proto.collection.v1.ExpireFieldsResponse;
import io.dotkv.proto.collection.v1.IncrementRequest;
import io.dotkv.proto.collection.v1.IncrementResponse;
import io.dotkv.proto.collection.v1.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The calls of {@link StoredHash}, without blocking.
 *
 * @param <F> the type of the names of fields
 * @param <V> the type of values
 */
public final class AsyncStoredHash<F, V> extends AsyncStoredCollection<Map.Entry<F, V>> {

    private final Codec<F> names;
    private final Codec<V> values;

    AsyncStoredHash(CollectionCalls calls, Codec<F> names, Codec<V> values) {
        super(calls, Kind.HASH);
        this.names = names;
        this.values = values;
    }

    /** As {@link StoredHash#put}. */
    public CompletionStage<Boolean> put(F field, V value) {
        return Stages.map(send(Map.of(field, value)), answer -> answer.getAdded() > 0);
    }

    /** As {@link StoredHash#putAll}. */
    public CompletionStage<Integer> putAll(Map<? extends F, ? extends V> fields) {
        return Stages.map(send(fields), AddResponse::getAdded);
    }

    /** As {@link StoredHash#get}. */
    public CompletionStage<Optional<V>> get(F field) {
        return calls.get(
                Kind.HASH,
                names,
                List.of(field),
                found -> found.findAny().map(this::decode).map(Map.Entry::getValue));
    }

    /** As {@link StoredHash#getAll}. */
    public CompletionStage<Map<F, V>> getAll(Collection<? extends F> fields) {
        return calls.get(Kind.HASH, names, fields, found -> {
            Map<F, V> all = new LinkedHashMap<>();
            found.map(this::decode).forEachOrdered(field -> all.put(field.getKey(), field.getValue()));
            return Collections.unmodifiableMap(all);
        });
    }

    /** As {@link StoredHash#remove}. */
    public CompletionStage<Boolean> remove(F field) {
        return Stages.map(calls.remove(Kind.HASH, names, List.of(field)), removed -> removed > 0);
    }

    /** As {@link StoredHash#removeAll}. */
    public CompletionStage<Integer> removeAll(Collection<? extends F> fields) {
        return calls.remove(Kind.HASH, names, fields);
    }

    /** As {@link StoredHash#increment}. */
    public CompletionStage<Long> increment(F field, long amount) {
        return Stages.map(
                calls.increment(
                        Messages.encode(names, field),
                        IncrementRequest.newBuilder().setAddToValue(amount)),
                IncrementResponse::getValue);
    }

    /** As {@link StoredHash#expire(Collection, Duration)}. */
    public CompletionStage<Integer> expire(Collection<? extends F> fields, Duration ttl) {
        return changeExpiry(fields, ExpireFieldsRequest.newBuilder().setTtl(Times.message(ttl)));
    }

    /** As {@link StoredHash#expire(Collection, Instant)}. */
    public CompletionStage<Integer> expire(Collection<? extends F> fields, Instant time) {
        return changeExpiry(fields, ExpireFieldsRequest.newBuilder().setExpiresAt(Times.message(time)));
    }

    /** As {@link StoredHash#persist}. */
    public CompletionStage<Integer> persist(Collection<? extends F> fields) {
        return changeExpiry(fields, ExpireFieldsRequest.newBuilder());
    }

    /** As {@link StoredHash#fieldPage}. */
    public CompletionStage<Page<HashField<F, V>>> fieldPage(ElementRange range) {
        return Stages.map(
                calls.scan(Kind.HASH, range),
                answer -> Pages.of(
                        answer.getElementsList().stream().map(this::withExpiry).toList(), answer.getNextPageToken()));
    }

    private HashField<F, V> withExpiry(Element element) {
        Map.Entry<F, V> field = decode(element);
        return new HashField<>(
                field.getKey(),
                field.getValue(),
                element.hasExpiresAt() ? Optional.of(Times.instant(element.getExpiresAt())) : Optional.empty());
    }

    private CompletionStage<Integer> changeExpiry(Collection<? extends F> fields, ExpireFieldsRequest.Builder time) {
        time.setRawKey(calls.key()).setConsistency(calls.level());
        fields.forEach(field -> time.addRawMembers(Messages.encode(names, field)));
        return Stages.map(
                calls.write(
                        CollectionServiceGrpc.getExpireFieldsMethod(),
                        id -> time.setRequestId(id).build()),
                ExpireFieldsResponse::getChanged);
    }

    private CompletableFuture<AddResponse> send(Map<? extends F, ? extends V> fields) {
        Stream<Element.Builder> elements = fields.entrySet().stream()
                .map(field -> Element.newBuilder()
                        .setRawMember(Messages.encode(names, field.getKey()))
                        .setRawValue(Messages.encode(values, field.getValue())));
        return calls.add(Kind.HASH, elements, false);
    }

    @Override
    Map.Entry<F, V> decode(Element element) {
        return Map.entry(
                Messages.decode(names, element.getRawMember()), Messages.decode(values, element.getRawValue()));
    }
}
