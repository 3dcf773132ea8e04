package io.dotkv.simulation.history;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.WriteId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which disks have stored the name of each attempt of a write, as the messages between the nodes show it. */
public final class WriteNames {
    private final Map<WriteId, Map<Actor, Stored>> names = new LinkedHashMap<>();

    private static final class Stored {
        final Set<BooleanSupplier> disks = new LinkedHashSet<>(4);

        @Nullable
        AttemptFacts facts;
    }

    /**
     * A replica has stored the name of the attempt of an actor.
     *
     * @param disk tells whether its disk still has all that it has now
     */
    public void stored(@Nullable WriteId name, Actor actor, @Nullable AttemptFacts facts, BooleanSupplier disk) {
        if (name != null) {
            Stored stored = names.computeIfAbsent(name, _ -> new TreeMap<>()).computeIfAbsent(actor, _ -> new Stored());
            stored.disks.add(disk);
            stored.facts = facts == null ? stored.facts : facts;
        }
    }

    /** Whether any disk has ever had it. */
    boolean wasStored(String requestId, Key key, Actor actor) {
        return of(requestId, key).containsKey(actor);
    }

    /** Whether a disk still has it. */
    boolean isKept(String requestId, Key key, Actor actor) {
        Stored stored = of(requestId, key).get(actor);
        return stored != null && stored.disks.stream().anyMatch(BooleanSupplier::getAsBoolean);
    }

    /** Whether one attempt has added to a counter in the row of the key, and another has not. */
    boolean differInRows(String requestId, Key key) {
        return of(requestId, key).values().stream()
                        .flatMap(stored -> Stream.ofNullable(stored.facts))
                        .map(facts -> facts.amounts().isEmpty())
                        .distinct()
                        .count()
                > 1;
    }

    private Map<Actor, Stored> of(String requestId, Key key) {
        return names.getOrDefault(WriteId.of(requestId, key), Map.of());
    }
}
