package io.dotkv.storage.api;

import io.dotkv.kernel.PartitionId;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/**
 * A call about a home. Such a call runs no command: it ends an atomic program, or helps to choose or move the home.
 *
 * @param <R> what the storage answers
 */
public sealed interface HomeCall<R> extends StorageCall.Timed<R> {
    /** The version of the layout under which the call was made. */
    long placement();

    /**
     * Commits the {@linkplain Requests.Execute.Durability#UNDOABLE undoable} writes of an atomic program, all in one
     * batch of the engine. A program that has run in an epoch ends with a {@link BatchCall.CommitProgram} instead.
     *
     * @param writes how many writes the coordinator has seen. If the storage has a different number, it undoes the
     *     program
     * @param holdsBack whether the storage holds the writes back until it gets {@link Replicated}. Meanwhile reads,
     *     writes and pulls of the changed rows wait, and feeds do not show the writes. A pull carries one partition at
     *     a time, and could give another replica only a part of the program. True if the level needs a second replica,
     *     and the coordinator can send it all writes in one call
     */
    record Commit(long placement, long holder, ProgramId program, int writes, boolean holdsBack, long deadlineNanos)
            implements HomeCall<Verdict> {}

    /** The answer to a {@link Commit}. */
    sealed interface Verdict {
        /** @param fence the fence with which the home confirms the writes, as in {@link Confirmation#fence} */
        record Committed(long fence) implements Verdict {}

        /** The writes were undone, and never take effect. */
        record Undone() implements Verdict {}
    }

    /** Tells the home that another replica has all writes of a committed program. The answer is always true. */
    record Replicated(long placement, ProgramId program, long deadlineNanos) implements HomeCall<Boolean> {}

    /**
     * Asks for the writes of committed programs that are still held back, because their coordinators have not brought
     * them to a second replica in time. The caller then sends them itself. One answer may list only some programs.
     */
    record ListUnreplicated(long placement, long deadlineNanos) implements HomeCall<List<CommittedProgram>> {}

    /**
     * Asks whether a program is durably committed and still held back. A coordinator of format 8 does so before it
     * sends the writes of a program with an epoch one by one.
     */
    record Decide(long placement, ProgramId program, long deadlineNanos) implements HomeCall<Boolean> {}

    /**
     * Asks for how many nanoseconds no latch has expired in these partitions. The answer is 0 unless the storage still
     * runs their commands of this epoch.
     */
    record CheckLatches(long placement, List<PartitionId> partitions, HomeEpoch epoch, long deadlineNanos)
            implements HomeCall<Long> {}

    /**
     * Has the storage refuse new commands for a moment, so that the home can move. The answer is whether all programs
     * there have ended, and their changes are durable.
     */
    record Drain(long placement, long deadlineNanos) implements HomeCall<Boolean> {}

    /**
     * Tells the home how many commands the member with this number has lately received from its clients. The answer is
     * the highest count among the other members. A member that receives far more commands than any other asks to become
     * the home.
     */
    record ReportLoad(long placement, long member, long commands, long deadlineNanos) implements HomeCall<Long> {}

    /**
     * Reads and changes what some replicas of a storage have promised about their homes.
     *
     * @param avoided the numbers of the members that the caller does not reach, or has found far behind. The storage
     *     tells other callers of them for some seconds, so that all choose a home that all can use
     * @param life that of the storage in the answer from which the requests follow. A storage that has restarted since
     *     makes no promise, because it may have forgotten a later one
     */
    record Poll(long placement, List<EpochRequest> requests, List<Integer> avoided, long life, long deadlineNanos)
            implements HomeCall<PollAnswer> {}

    /**
     * @param promises for each request, the promise after it
     * @param avoided the members that any caller has named lately
     * @param isStopping whether the storage has got a {@link PrepareStop}
     * @param life tells the processes of a storage apart
     */
    record PollAnswer(List<HomePromise> promises, List<Integer> avoided, boolean isStopping, long life) {}

    /** Tells a storage that its process is about to stop. The answer is the partitions whose home it still is. */
    record PrepareStop(long placement, long deadlineNanos) implements HomeCall<List<PartitionId>> {}

    /**
     * A step towards the rows of all homes at one instant. A <i>pin</i> is a snapshot of the engine that a storage has
     * taken while no command was under way. It ends by itself unless it is kept.
     *
     * @param id names the attempt; not 0
     * @param epochs the partitions whose home the storage has to be, each with its epoch or none. Empty in a step that
     *     only keeps a pin for longer
     * @param passing the programs that hold latches at any home, and may therefore go on during the pause
     */
    record Pin(
            long placement,
            long id,
            Step step,
            SortedMap<PartitionId, HomeEpoch> epochs,
            List<Long> passing,
            long deadlineNanos)
            implements HomeCall<PinAnswer> {

        /** A storage does not pause while a program has held a latch for longer. */
        public static final long PROGRAM_NANOS = TimeUnit.SECONDS.toNanos(2);

        public static final int MAX_PASSING = 4_096;

        public enum Step {
            /** Refuses writes and new programs for a moment, and takes a pin unless nothing has run since the last. */
            PAUSE,
            /** Ends the pause, and keeps the pin for a minute. */
            KEEP,
            /** Ends the pause and the pin. */
            RELEASE
        }
    }

    /**
     * @param serial tells the pins of an attempt apart; 0 if there is none
     * @param holders to a pause, the programs that hold latches here
     * @param clocks to the step that keeps the pin, its clocks of the named partitions
     */
    record PinAnswer(long serial, List<Long> holders, List<PartitionClock> clocks) {
        public static final PinAnswer NONE = new PinAnswer(0, List.of(), List.of());
    }

    /** Asks what a storage has of a database, once all its replicas have stored the placements of this layout. */
    record FindRemains(long placement, int database, long deadlineNanos) implements HomeCall<Remains> {}

    /**
     * Asks for the keys that small databases have in some partitions.
     *
     * @param databases may include {@link FewKeys#STRICT}
     * @param isLocal whether it is enough that the replicas vote in their own region
     */
    record FindFewKeys(
            long placement, List<Integer> databases, List<PartitionId> partitions, boolean isLocal, long deadlineNanos)
            implements HomeCall<FewKeys> {}
}
