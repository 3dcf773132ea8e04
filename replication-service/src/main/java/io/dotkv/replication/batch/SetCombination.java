package io.dotkv.replication.batch;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Result;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/** Combines sets as their reads end. It records for each element which of the sets have it. */
final class SetCombination implements BatchResults<KeyContent, SortedSet<Bytes>> {

    private static final long MAX_INPUT_BYTES = 16 << 20;
    private static final long ELEMENT_BYTES = 64;

    private final BatchOperation.CombineSets request;
    private final ByteBudget.Share room;
    private final NavigableMap<Bytes, Occurrences> elements = new TreeMap<>();
    private long inputBytes;

    /** In how many sets an element is, and whether the first is among them. */
    private record Occurrences(int sets, boolean inFirst) {

        Occurrences plus(Occurrences other) {
            return new Occurrences(sets + other.sets, inFirst || other.inFirst);
        }
    }

    SetCombination(BatchOperation.CombineSets request, ByteBudget.Share room) {
        this.request = request;
        this.room = room;
    }

    @Override
    public int inFlight() {
        return 8;
    }

    @Override
    public Optional<Failure> ended(int index, Result<KeyContent> result) {
        return switch (result) {
            case Result.Done<KeyContent>(KeyContent read) ->
                add(
                        index,
                        request.sets().get(index).isRemoveWins()
                                ? read.content().removeWinsSet()
                                : read.content().addWinsSet());
            case Result.Failed<KeyContent> failed -> Optional.of(failed.failure());
        };
    }

    private Optional<Failure> add(int index, SortedSet<Bytes> set) {
        long bytes =
                set.stream().mapToLong(each -> ELEMENT_BYTES + each.length()).sum();
        inputBytes += bytes;
        if (inputBytes > MAX_INPUT_BYTES) {
            return refusal(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    "the sets have more than " + MAX_INPUT_BYTES + " bytes together. Combine fewer sets.");
        }
        if (!room.grow(bytes)) {
            return refusal(Failure.Reason.OVERLOADED, "this node holds too many bytes of answers. Retry later.");
        }
        Occurrences once = new Occurrences(1, index == 0);
        set.forEach(element -> elements.merge(element, once, Occurrences::plus));
        return Optional.empty();
    }

    @Override
    public SortedSet<Bytes> answer() {
        elements.values().removeIf(found -> !isInResult(found));
        return elements.navigableKeySet();
    }

    private boolean isInResult(Occurrences found) {
        return switch (request.combination()) {
            case UNION -> true;
            case INTERSECTION -> found.sets() == request.sets().size();
            case DIFFERENCE -> found.inFirst() && found.sets() == 1;
        };
    }

    private static Optional<Failure> refusal(Failure.Reason reason, String why) {
        return Optional.of(new Failure(reason, "The set operation was not answered: " + why));
    }
}
