package io.dotkv.storage.api;

import io.dotkv.kernel.Feature;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The storage layer of one node. It has a replica of each partition that the node holds. It never talks to other nodes;
 * the replication layer carries deltas and pulls between storages.
 *
 * <p>{@code LocalStorage} is the local form; {@link io.dotkv.storage.grpc} holds the service that offers this interface
 * to other processes and the client through which a storage of another process or host is used. A caller cannot tell
 * which form it has.
 *
 * <p>Every call answers an {@link Outcome} and never blocks. Answers arrive on a thread of the storage or an event
 * loop: what is done there must be short. A call whose deadline (monotonic nanoseconds of this process) has passed
 * before it begins is refused with {@link Refusal.Reason#EXPIRED}.
 */
public interface Storage extends AutoCloseable {

    /** Makes a call that has one answer. */
    <R> CompletionStage<Outcome<R>> call(StorageCall<R> call);

    /** Coordinates a mutation: assigns a dot to it, applies it here, and tells both to the listener. */
    void mutate(Requests.Mutate request, MutationListener listener);

    /**
     * What a replica with the given clocks misses, as a sequence of messages, of which each is handed over when the one
     * before has been taken. The answer is the number of messages, all of them taken.
     *
     * @param taker takes a message, and answers when it is ready for the next
     */
    CompletionStage<Outcome<Integer>> pull(Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker);

    /**
     * Completes when the clocks may be others than at this call. A storage of another process cannot tell, and
     * completes it at once.
     */
    default CompletionStage<?> nextChange() {
        return CompletableFuture.completedFuture(true);
    }

    /** Whether calls have a chance: false for a remote storage without a connection. */
    boolean isReachable();

    /**
     * Whether it has itself shown within the last moments that it works, so that what others believe of its node does
     * not matter.
     */
    default boolean isAnswering() {
        return false;
    }

    /**
     * Whether it counts as reachable, but has not answered heartbeats for more than a second. A storage that is only
     * slow is not silent.
     */
    default boolean isSilent() {
        return false;
    }

    /** Whether it is in the process of its caller, so that no answer is lost unless both fail. */
    default boolean isInProcess() {
        return false;
    }

    /** Whether a message to it is about to be sent, which a further call would share. */
    default boolean isBatching() {
        return false;
    }

    /** The format of a storage in another process. Unknown while it is not reached, since it may be upgraded then. */
    default int format() {
        return Feature.UNKNOWN_FORMAT;
    }

    /** Stops; calls in flight are answered first. */
    @Override
    void close();
}
