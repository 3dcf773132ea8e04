package io.dotkv.storage.api;

import java.util.concurrent.CompletionStage;

/**
 * A call to a {@link Storage} that has one answer. {@link Requests} and {@link HomeCall} have all such calls.
 *
 * @param <R> the type of the answer
 */
public sealed interface StorageCall<R>
        permits StorageCall.Timed,
                Requests.Paxos,
                Requests.Assume,
                Requests.DueGroups,
                Requests.Changes,
                Requests.Clocks,
                Requests.Absorb,
                Requests.Damaged,
                Requests.NextHints,
                Requests.FenceHints,
                Requests.NoteIsolation,
                Requests.Usage,
                Requests.Fullness,
                Requests.ChooseVictims,
                Requests.Describe {
    /**
     * Casts the answer to this call, for a case of a switch over a {@code StorageCall<T>}. In that case {@code T} is
     * {@code R}, but Java does not infer this. The compiler still checks that the answer has the type of this call.
     */
    @SuppressWarnings("unchecked")
    default <T> CompletionStage<Outcome<T>> answeredBy(CompletionStage<Outcome<R>> answer) {
        return (CompletionStage<Outcome<T>>) (CompletionStage<?>) answer;
    }

    /** Casts an answer that is already there, as {@link #answeredBy} does. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    default <T> T answeredWith(R answer) {
        return (T) answer;
    }

    /** A call with a deadline of its own. */
    sealed interface Timed<R> extends StorageCall<R>
            permits Requests.Read,
                    Requests.Apply,
                    Requests.ApplyAll,
                    Requests.FindWrite,
                    Requests.Scan,
                    Requests.Digest,
                    Requests.Mend,
                    Requests.KeepHint,
                    Requests.Execute,
                    HomeCall,
                    BatchCall {
        long deadlineNanos();
    }
}
