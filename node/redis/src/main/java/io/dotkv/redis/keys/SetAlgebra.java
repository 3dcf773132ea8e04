package io.dotkv.redis.keys;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.set.ScoreAggregate;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.ReplyRoom;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.keys.AlgebraRequest.Operator;
import io.dotkv.redis.keys.AlgebraRequest.Use;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Computes a union, intersection or difference in bounded memory. A union reads all sources. An intersection or a
 * difference reads one source, and looks each page of it up in the other sources. If a result that is to be stored
 * outgrows the memory, it is merged into its target key part by part.
 */
final class SetAlgebra {

    private static final long MEMBER_BYTES = 96;

    private final AlgebraRequest asked;
    private final Keyspace keyspace;
    private final Bytes target;
    private final @Nullable Destination destination;
    private final LinkedHashMap<Bytes, Double> held = new LinkedHashMap<>();
    private final ReplyRoom.Hold hold;
    private final long maxBytes;
    private long heldBytes;

    private long count;

    private record Source(Described key, double weight) {}

    /** @param target the key for a result that is stored */
    SetAlgebra(AlgebraRequest asked, Keyspace keyspace, Bytes target, Session session) {
        this.maxBytes = Math.max(
                24 << 20, session.databases().settings().memory().replies().maxBytes() / 2);
        this.asked = asked;
        this.keyspace = keyspace;
        this.target = target;
        this.destination =
                asked.use == Use.STORE ? new Destination(keyspace, KeyNames.keyOf(target), asked.kind, 0) : null;
        this.hold = session.caller().room().hold();
    }

    CompletionStage<Reply> run(List<Described> keys) {
        List<Source> sources = new ArrayList<>();
        keys.forEach(key -> sources.add(new Source(key, asked.weights[sources.size()])));
        if (asked.operator != Operator.DIFF) {
            sources.sort(Comparator.comparingLong(source -> source.key().size()));
        }
        boolean isUnion = asked.operator == Operator.UNION;
        List<Source> others = isUnion ? List.of() : sources.subList(1, sources.size());
        Iterator<Source> read = sources.subList(0, isUnion ? sources.size() : 1).iterator();
        return Requester.repeat(() -> {
                    Source source = read.next();
                    return source.key()
                            .read(
                                    keyspace,
                                    page -> filter(weighted(page, source), others)
                                            .thenCompose(this::take))
                            .thenApply(_ -> read.hasNext());
                })
                .thenCompose(_ -> finish())
                .whenComplete((_, _) -> hold.close());
    }

    private static SequencedMap<Bytes, Double> weighted(List<Element> page, Source source) {
        LinkedHashMap<Bytes, Double> scores = new LinkedHashMap<>();
        for (Element element : page) {
            scores.put(element.name(), ScoreAggregate.weighted(source.key().kind(), element, source.weight()));
        }
        return scores;
    }

    private CompletionStage<SequencedMap<Bytes, Double>> filter(SequencedMap<Bytes, Double> page, List<Source> others) {
        Iterator<Source> left = others.iterator();
        return Requester.repeat(() -> page.isEmpty() || !left.hasNext()
                        ? CompletableFuture.completedFuture(false)
                        : lookUp(page, left.next()))
                .thenApply(_ -> page);
    }

    private CompletionStage<Boolean> lookUp(SequencedMap<Bytes, Double> page, Source other) {
        List<Bytes> names = List.copyOf(page.sequencedKeySet());
        return other.key().scoresOf(names, keyspace).thenApply(scores -> {
            for (int at = 0; at < scores.length; at++) {
                boolean isThere = !Double.isNaN(scores[at]);
                if (isThere == (asked.operator == Operator.DIFF)) {
                    page.remove(names.get(at));
                } else if (isThere) {
                    page.merge(names.get(at), scores[at] * other.weight(), asked.aggregate::combine);
                }
            }
            return true;
        });
    }

    /** Adds a page of members to the result. Gives false once the {@code LIMIT} of a count is reached. */
    private CompletionStage<Boolean> take(SequencedMap<Bytes, Double> page) {
        if (asked.use == Use.CARD) {
            count += page.size();
            return CompletableFuture.completedFuture(asked.limit == 0 || count < asked.limit);
        }
        page.forEach((name, score) -> {
            heldBytes += held.containsKey(name) ? 0 : MEMBER_BYTES + name.length();
            held.merge(name, score, asked.aggregate::combine);
        });
        hold.resize(heldBytes);
        if (heldBytes <= maxBytes) {
            return CompletableFuture.completedFuture(true);
        } else if (destination == null || asked.sources.contains(target)) {
            throw new CommandException(
                    "ERR the result is too large: store it in a key that is none of its sources, or raise --memory-mib");
        }
        return drain(destination).thenCompose(destination::write);
    }

    /** Takes the members out of memory, and combines their scores with those that the target key has for them. */
    private CompletionStage<List<Element>> drain(Destination written) {
        boolean overlaps = written.isBegun() && asked.operator == Operator.UNION && asked.kind == Kind.SORTED_SET;
        List<Bytes> names = overlaps ? List.copyOf(held.sequencedKeySet()) : List.of();
        return written.described().scoresOf(names, keyspace).thenApply(scores -> {
            for (int at = 0; at < scores.length; at++) {
                if (!Double.isNaN(scores[at])) {
                    held.merge(names.get(at), scores[at], asked.aggregate::combine);
                }
            }
            return drain();
        });
    }

    private List<Element> drain() {
        List<Element> elements = new ArrayList<>(held.size());
        held.forEach((name, score) ->
                elements.add(asked.kind == Kind.SET ? Element.member(name) : Element.scored(name, score)));
        held.clear();
        heldBytes = 0;
        return elements;
    }

    private CompletionStage<Reply> finish() {
        if (destination != null) {
            return drain(destination).thenCompose(destination::finish);
        } else if (asked.use == Use.CARD) {
            return ReplyParts.done(asked.limit == 0 ? count : Math.min(count, asked.limit));
        }
        List<Element> elements = drain();
        if (asked.kind == Kind.SORTED_SET) {
            elements.sort(Comparator.comparing(Element::rank).thenComparing(Element::name));
        }
        List<Reply> items = new ArrayList<>();
        for (Element element : elements) {
            items.add(Reply.of(element.name()));
            if (asked.withScores) {
                items.add(new Reply.Real(element.score()));
            }
        }
        return CompletableFuture.completedFuture(new Reply.Items(
                asked.kind == Kind.SET ? Reply.Shape.SET : asked.withScores ? Reply.Shape.PAIRS : Reply.Shape.ARRAY,
                items));
    }
}
