package io.dotkv.replication.command;

import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Verb;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Requests;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides a list into sublists, here called <i>shares</i>: one for each partition or node (its <i>place</i>) that
 * serves some of the items. It also puts the results back into the order of the list. Immutable.
 */
final class CommandSplit {

    /**
     * The most replies with data that may come before a write in one split. Once the write has run, the commands before
     * it cannot be run again, so their replies must all stay in memory.
     */
    private static final int MAX_KEPT_REPLIES = 32;

    private final int size;
    private final List<List<Integer>> shares;

    /** @param places for each item, a value that is equal for the items of one share */
    CommandSplit(List<?> places) {
        LinkedHashMap<Object, List<Integer>> byPlace = new LinkedHashMap<>();
        for (int index = 0; index < places.size(); index++) {
            byPlace.computeIfAbsent(places.get(index), _ -> new ArrayList<>()).add(index);
        }
        this.size = places.size();
        this.shares = List.copyOf(byPlace.sequencedValues());
    }

    /**
     * The place of each command, from the start of the list as far as the commands may run side by side in one split.
     * The list ends before a write that follows {@link #MAX_KEPT_REPLIES} or more replies with data. It also ends once
     * the commands have {@link Requests.Execute#STEPS} arguments in total, because a storage begins no further command
     * of a call beyond that number.
     *
     * @param placeOf gives null for a command that cannot be sent at once, such as one with too few reachable replicas.
     *     That ends the list too
     */
    static <P> List<P> placesOfFirst(List<? extends KeyRequest> commands, Function<KeyRequest, @Nullable P> placeOf) {
        List<P> places = new ArrayList<>(commands.size());
        int replies = 0;
        int steps = 0;
        for (KeyRequest command : commands) {
            P place = placeOf.apply(command);
            if (place == null || steps >= Requests.Execute.STEPS || (replies >= MAX_KEPT_REPLIES && command.writes())) {
                break;
            }
            places.add(place);
            replies += command instanceof Command each && each.effect() == Verb.Effect.WRITE ? 0 : 1;
            steps += command.argumentCount();
        }
        return places;
    }

    /**
     * How many of the first commands need a result once all have been sent: all up to the last write. The reads behind
     * that write can be sent again later. A command before it cannot, because the write may already have run.
     */
    static int required(List<? extends KeyRequest> commands) {
        int required = commands.size();
        while (required > 1 && !commands.get(required - 1).writes()) {
            required--;
        }
        return required;
    }

    int shares() {
        return shares.size();
    }

    /** The items of one share, in their order. The list can be changed. */
    <T> List<T> share(int number, List<? extends T> items) {
        List<T> share = new ArrayList<>(2 * shares.get(number).size());
        shares.get(number).forEach(index -> share.add(items.get(index)));
        return share;
    }

    /** How many items of the share with this number have an index below {@code first} in the whole list. */
    int countAmongFirst(int number, int first) {
        int found = Collections.binarySearch(shares.get(number), first);
        return found < 0 ? -found - 1 : found;
    }

    /**
     * Puts the results of the shares into the order of the list. Each of the first {@code required} items gets a
     * result: if its share has not begun it, it fails as not applied. Behind those items, the list ends at the first
     * item without a result.
     */
    <T> List<Result<T>> join(List<Result<List<Result<T>>>> ofShares, int required) {
        List<@Nullable Result<T>> placed = new ArrayList<>(Collections.nCopies(size, null));
        for (int number = 0; number < shares.size(); number++) {
            List<Integer> share = shares.get(number);
            List<Result<T>> results = switch (ofShares.get(number)) {
                case Result.Done<List<Result<T>>>(List<Result<T>> some) -> some;
                case Result.Failed<?> refused -> List.of(new Result.NotApplied<>(refused.failure()));
            };
            for (int at = 0; at < share.size() && (at < results.size() || share.get(at) < required); at++) {
                placed.set(share.get(at), at < results.size() ? results.get(at) : notBegun(results.getLast()));
            }
        }
        List<Result<T>> joined = new ArrayList<>(size);
        for (Result<T> result : placed) {
            if (result == null) {
                break;
            }
            joined.add(result);
        }
        return joined;
    }

    private static <T> Result<T> notBegun(Result<T> last) {
        Failure.Reason reason =
                last instanceof Result.NotApplied<T>(Failure failure) ? failure.reason() : Failure.Reason.DEADLINE;
        return new Result.NotApplied<>(new Failure(
                reason, "The command was not done, because an earlier command for the same replica has failed."));
    }
}
