package io.dotkv.client.collections;

import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.IncrementRequest;
import io.dotkv.proto.collection.v1.IncrementResponse;
import io.dotkv.proto.collection.v1.Kind;
import java.util.Collection;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The calls of {@link StoredSortedSet}, without blocking.
 *
 * @param <V> the type of members
 */
public final class AsyncStoredSortedSet<V> extends AsyncStoredCollection<Scored<V>> {

    private final Codec<V> codec;

    AsyncStoredSortedSet(CollectionCalls calls, Codec<V> codec) {
        super(calls, Kind.SORTED_SET);
        this.codec = codec;
    }

    /** As {@link StoredSortedSet#add}. */
    public CompletionStage<Boolean> add(V member, double score) {
        return Stages.map(send(List.of(new Scored<>(member, score))), answer -> answer.getAdded() > 0);
    }

    /** As {@link StoredSortedSet#addAll}. */
    public CompletionStage<Integer> addAll(Collection<Scored<V>> elements) {
        return Stages.map(send(elements), AddResponse::getAdded);
    }

    /** As {@link StoredSortedSet#increment}. */
    public CompletionStage<Double> increment(V member, double amount) {
        return Stages.map(
                calls.increment(
                        Messages.encode(codec, member),
                        IncrementRequest.newBuilder().setAddToScore(amount)),
                IncrementResponse::getScore);
    }

    /** As {@link StoredSortedSet#remove}. */
    public CompletionStage<Boolean> remove(V member) {
        return Stages.map(calls.remove(Kind.SORTED_SET, codec, List.of(member)), removed -> removed > 0);
    }

    /** As {@link StoredSortedSet#removeAll}. */
    public CompletionStage<Integer> removeAll(Collection<? extends V> members) {
        return calls.remove(Kind.SORTED_SET, codec, members);
    }

    /** As {@link StoredSortedSet#score}. */
    public CompletionStage<OptionalDouble> score(V member) {
        return calls.get(
                Kind.SORTED_SET,
                codec,
                List.of(member),
                found -> found.mapToDouble(Element::getScore).findAny());
    }

    /** As {@link StoredSortedSet#rank}. */
    public CompletionStage<OptionalLong> rank(V member) {
        return calls.rank(Messages.encode(codec, member), false);
    }

    /** As {@link StoredSortedSet#reverseRank}. */
    public CompletionStage<OptionalLong> reverseRank(V member) {
        return calls.rank(Messages.encode(codec, member), true);
    }

    /** As {@link StoredSortedSet#popMin}. */
    public CompletionStage<List<Scored<V>>> popMin(int count) {
        return calls.pop(Kind.SORTED_SET, count, false, this::decode);
    }

    /** As {@link StoredSortedSet#popMax}. */
    public CompletionStage<List<Scored<V>>> popMax(int count) {
        return calls.pop(Kind.SORTED_SET, count, true, this::decode);
    }

    private CompletableFuture<AddResponse> send(Collection<Scored<V>> scored) {
        Stream<Element.Builder> elements = scored.stream()
                .map(each -> Element.newBuilder()
                        .setRawMember(Messages.encode(codec, each.member()))
                        .setScore(each.score()));
        return calls.add(Kind.SORTED_SET, elements, false);
    }

    @Override
    Scored<V> decode(Element element) {
        return new Scored<>(Messages.decode(codec, element.getRawMember()), element.getScore());
    }
}
