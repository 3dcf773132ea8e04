package io.dotkv.client.collections;

import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.DescribeResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.Kind;
import java.util.concurrent.CompletionStage;

/**
 * The calls of {@link StoredCollection}, without blocking. See {@link AsyncCollectionKeys}.
 *
 * @param <E> the type of elements
 */
public abstract class AsyncStoredCollection<E> {

    final CollectionCalls calls;
    private final Kind kind;

    AsyncStoredCollection(CollectionCalls calls, Kind kind) {
        this.calls = calls;
        this.kind = kind;
    }

    /** As {@link StoredCollection#size}. */
    public final CompletionStage<Long> size() {
        return Stages.map(calls.describe(kind), DescribeResponse::getSize);
    }

    /** As {@link StoredCollection#page}. */
    public final CompletionStage<Page<E>> page(ElementRange range) {
        return Stages.map(
                calls.scan(kind, range),
                answer -> Pages.of(
                        answer.getElementsList().stream().map(this::decode).toList(), answer.getNextPageToken()));
    }

    abstract E decode(Element element);
}
