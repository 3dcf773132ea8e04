package io.dotkv.client.collections;

import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The calls of {@link StoredList}, without blocking.
 *
 * @param <V> the type of values
 */
public final class AsyncStoredList<V> extends AsyncStoredCollection<V> {

    private final Codec<V> codec;

    AsyncStoredList(CollectionCalls calls, Codec<V> codec) {
        super(calls, Kind.LIST);
        this.codec = codec;
    }

    /** As {@link StoredList#pushBack}. */
    public CompletionStage<Long> pushBack(V value) {
        return pushAllBack(List.of(value));
    }

    /** As {@link StoredList#pushAllBack}. */
    public CompletionStage<Long> pushAllBack(List<? extends V> values) {
        return push(values, false);
    }

    /** As {@link StoredList#pushFront}. */
    public CompletionStage<Long> pushFront(V value) {
        return pushAllFront(List.of(value));
    }

    /** As {@link StoredList#pushAllFront}. */
    public CompletionStage<Long> pushAllFront(List<? extends V> values) {
        return push(values, true);
    }

    /** As {@link StoredList#popFront()}. */
    public CompletionStage<Optional<V>> popFront() {
        return popOne(false);
    }

    /** As {@link StoredList#popFront(int)}. */
    public CompletionStage<List<V>> popFront(int count) {
        return calls.pop(Kind.LIST, count, false, this::decode);
    }

    /** As {@link StoredList#popBack()}. */
    public CompletionStage<Optional<V>> popBack() {
        return popOne(true);
    }

    /** As {@link StoredList#popBack(int)}. */
    public CompletionStage<List<V>> popBack(int count) {
        return calls.pop(Kind.LIST, count, true, this::decode);
    }

    private CompletionStage<Long> push(List<? extends V> values, boolean isFront) {
        Stream<Element.Builder> elements =
                values.stream().map(value -> Element.newBuilder().setRawValue(Messages.encode(codec, value)));
        return Stages.map(calls.add(Kind.LIST, elements, isFront), AddResponse::getSize);
    }

    private CompletionStage<Optional<V>> popOne(boolean isBack) {
        return Stages.map(
                calls.pop(Kind.LIST, 1, isBack, this::decode),
                popped -> popped.stream().findAny());
    }

    @Override
    V decode(Element element) {
        return Messages.decode(codec, element.getRawValue());
    }
}
