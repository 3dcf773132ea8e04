package io.dotkv.simulation.history;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.Addition;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.storage.api.Mutation;
import java.util.List;
import java.util.Optional;

/**
 * A put, delete or update as its client knows it, with all attempts.
 *
 * @param body what was to be written
 * @param required how many replicas have it, as far as was promised
 * @param copies on how many disks it is: those of the replicas, and of members that keep it for others
 * @param acknowledgedBy the replicas that have confirmed it
 * @param regions those whose local reads must see it once it is acknowledged
 * @param endedNanos true time at which the client knew, or gave up
 * @param dot the event that was acknowledged, when one was
 */
public record ClientWrite(
        String requestId,
        Key key,
        Mutation<ContextToken> body,
        int required,
        int copies,
        List<NodeId> acknowledgedBy,
        List<String> regions,
        long endedNanos,
        Ending ending,
        Optional<Dot> dot) {
    /** Whether it is a put of a plain value. */
    public boolean isPut() {
        return body instanceof Mutation.Replace<ContextToken> replace
                && replace.payload().isPresent();
    }

    /** Whether it deletes a key. */
    public boolean isDelete() {
        return body instanceof Mutation.Replace<ContextToken> replace
                && replace.payload().isEmpty();
    }

    /** Whether it adds an element to a set. */
    public boolean isElement() {
        return body instanceof Mutation.Typed<ContextToken>(Update update)
                && update.steps().getFirst().change() instanceof TypeChange.Add;
    }

    /** The element of a set that it adds or removes, if it does nothing else. */
    public Optional<Bytes> element() {
        TypeChange change = body instanceof Mutation.Typed<ContextToken>(Update update)
                        && update.steps().size() == 1
                ? update.steps().getFirst().change()
                : null;
        if (change instanceof TypeChange.Add(Bytes element)) {
            return Optional.of(element);
        }
        return change instanceof TypeChange.Remove(Bytes element) ? Optional.of(element) : Optional.empty();
    }

    /** What it adds to counters. */
    public List<Addition> additions() {
        return body instanceof Mutation.Typed<ContextToken>(Update update) ? Addition.of(update) : List.of();
    }

    /** What the client knows. */
    public enum Ending {
        /** Some try was acknowledged. */
        APPLIED,
        /** Every try was answered by "not applied". */
        NOT_APPLIED,
        /** Neither. */
        UNKNOWN
    }
}
