package io.dotkv.client.collections;

import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.Kind;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The calls of {@link StoredSet}, without blocking.
 *
 * @param <V> the type of members
 */
public final class AsyncStoredSet<V> extends AsyncStoredCollection<V> {

    private final Codec<V> codec;

    AsyncStoredSet(CollectionCalls calls, Codec<V> codec) {
        super(calls, Kind.SET);
        this.codec = codec;
    }

    /** As {@link StoredSet#add}. */
    public CompletionStage<Boolean> add(V member) {
        return Stages.map(send(List.of(member)), answer -> answer.getAdded() > 0);
    }

    /** As {@link StoredSet#addAll}. */
    public CompletionStage<Integer> addAll(Collection<? extends V> members) {
        return Stages.map(send(members), AddResponse::getAdded);
    }

    /** As {@link StoredSet#remove}. */
    public CompletionStage<Boolean> remove(V member) {
        return Stages.map(calls.remove(Kind.SET, codec, List.of(member)), removed -> removed > 0);
    }

    /** As {@link StoredSet#removeAll}. */
    public CompletionStage<Integer> removeAll(Collection<? extends V> members) {
        return calls.remove(Kind.SET, codec, members);
    }

    /** As {@link StoredSet#contains}. */
    public CompletionStage<Boolean> contains(V member) {
        return calls.get(
                Kind.SET, codec, List.of(member), found -> found.findAny().isPresent());
    }

    private CompletableFuture<AddResponse> send(Collection<? extends V> members) {
        return calls.add(
                Kind.SET,
                members.stream().map(member -> Element.newBuilder().setRawMember(Messages.encode(codec, member))),
                false);
    }

    @Override
    V decode(Element element) {
        return Messages.decode(codec, element.getRawMember());
    }
}
