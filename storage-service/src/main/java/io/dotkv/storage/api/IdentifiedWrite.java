package io.dotkv.storage.api;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The write id of consecutive events of one actor.
 *
 * @param name empty when whoever says this has the events and does not know their name
 * @param key of the write; empty when a row of it comes in the same message, or the sender has not kept it
 * @param first the first of the events
 * @param count how many there are, at least 1
 * @param isWithoutRow whether it follows the rows of an answer, because its events have left the log
 * @param attempt the facts of the attempt that begins with the first event; null if none does, or they are unknown
 */
public record IdentifiedWrite(
        Optional<WriteId> name,
        Optional<Key> key,
        Dot first,
        int count,
        boolean isWithoutRow,
        @Nullable AttemptFacts attempt) {
    /** A write of a row in the same message. */
    public IdentifiedWrite(Optional<WriteId> name, Dot first, int count, @Nullable AttemptFacts attempt) {
        this(name, Optional.empty(), first, count, false, attempt);
    }

    /** All its events. */
    public List<Dot> dots() {
        List<Dot> dots = new ArrayList<>(count);
        for (int step = 0; step < count; step++) {
            dots.add(new Dot(first.actor(), first.counter() + step));
        }
        return dots;
    }
}
