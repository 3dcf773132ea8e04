package io.dotkv.storage.api;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the storage layer. Each request that reads or writes keys carries a {@code placement}, which is the
 * version of the layout that the request was made under, and a deadline in monotonic nanoseconds of this process.
 *
 * <p>A replica that has lost data votes again in two stages: first only in the local quorums of its own region, and
 * later in all quorums. The flag {@code isLocal} of a request says that the first stage is enough.
 */
public final class Requests {
    private Requests() {}

    /**
     * Assigns the storage to a node of a cluster, with the partitions that it holds. Idempotent; called before anything
     * else and after every change of the layout. An assignment with a boot number makes that boot durable. Until the
     * storage has a boot, it serves reads and applies deltas, but coordinates no writes.
     */
    public record Assume(Assignment assignment) implements StorageCall<AssignmentAck> {}

    /**
     * Reads the row of a key with its filled context. The row has no leaves if the key is absent.
     *
     * @param held a row of the key that the caller already has. It does not change the answer, but the storage need not
     *     send the payloads that this row contains
     * @param isLocal whether a replica may answer even if it
     *     {@linkplain PartitionClock#votesLocally votes only in its own region}
     * @param mayBeStale whether the row may lack acknowledged writes, so that the replica waits only briefly for a
     *     batch
     */
    public record Read(long placement, Key key, long deadlineNanos, Row held, boolean isLocal, boolean mayBeStale)
            implements StorageCall.Timed<Row> {
        public Read(long placement, Key key, long deadlineNanos, Row held, boolean isLocal) {
            this(placement, key, deadlineNanos, held, isLocal, false);
        }

        /** A read that needs a replica which votes in all quorums, not only in those of its region. */
        public Read(long placement, Key key, long deadlineNanos, Row held) {
            this(placement, key, deadlineNanos, held, false);
        }

        public Read(long placement, Key key, long deadlineNanos) {
            this(placement, key, deadlineNanos, Row.EMPTY);
        }
    }

    /**
     * Changes a key.
     *
     * @param requestId names the mutation: the same id within 20 minutes gives the same dots again
     * @param isLocal whether a replica may run the change if it votes only in its own region
     * @param ranking what the replica derives the time and the rank of this attempt from
     * @param mayLackExpiry whether the replica may have missed a later expiry of the key. It then refuses with
     *     {@link Refusal.Cause#MAY_LACK_EXPIRY} instead of deleting a large collection that seems to have expired
     */
    public record Mutate(
            long placement,
            Key key,
            Mutation<DotSet> mutation,
            String requestId,
            long deadlineNanos,
            boolean isLocal,
            Ranking ranking,
            boolean mayLackExpiry) {
        /** A change that needs a replica which votes in all quorums, not only in those of its region. */
        public Mutate(long placement, Key key, Mutation<DotSet> mutation, String requestId, long deadlineNanos) {
            this(placement, key, mutation, requestId, deadlineNanos, false, Ranking.BY_REPLACED, false);
        }

        /** A put of a plain value, or a deletion. */
        public Mutate(
                long placement,
                Key key,
                Optional<Bytes> payload,
                Optional<DotSet> context,
                String requestId,
                long deadlineNanos) {
            this(placement, key, new Mutation.Replace<>(payload, context), requestId, deadlineNanos);
        }

        /** The new plain value; empty unless the mutation is a put. */
        public Optional<Bytes> payload() {
            return mutation.payload();
        }

        /** What a put or deletion replaces; empty to replace everything that the replica has seen. */
        public Optional<DotSet> context() {
            return mutation.context();
        }
    }

    /**
     * Asks whether the replica has already applied a write of this key with this request id. If so, it would answer a
     * retry with that write instead of making a new one.
     */
    public record FindWrite(long placement, Key key, String requestId, long deadlineNanos)
            implements StorageCall.Timed<Boolean> {}

    /**
     * Applies a delta of another replica.
     *
     * @param requestId the id of the mutation that made the delta, or {@link WriteId#WITHOUT_NAME} if nobody retries
     *     that mutation; empty for a repair
     * @param epoch in which a command has made the delta. The replica refuses the delta if that epoch has ended. Only
     *     a node of format 8 sets it
     */
    public record Apply(long placement, Delta delta, String requestId, long deadlineNanos, HomeEpoch epoch)
            implements StorageCall.Timed<Confirmation> {

        public Apply(long placement, Delta delta, String requestId, long deadlineNanos) {
            this(placement, delta, requestId, deadlineNanos, HomeEpoch.NONE);
        }
    }

    /**
     * Applies the writes of a program or a pipeline, all in one batch or none. The answer has the highest fence among
     * the partitions of the writes.
     */
    public record ApplyAll(long placement, PackedWrites writes, long deadlineNanos, HomeEpoch epoch)
            implements StorageCall.Timed<Confirmation> {

        public ApplyAll(long placement, PackedWrites writes, long deadlineNanos) {
            this(placement, writes, deadlineNanos, HomeEpoch.NONE);
        }
    }

    /**
     * Reads a page of at most {@code limit} rows whose keys begin with {@code prefix}, in byte order of the key. Keys
     * that begin with {@link Key#RESERVED} belong to internal rows, or to Redis databases other than 0. The scan skips
     * them, unless the prefix begins with those bytes too.
     *
     * @param placement 0 to inspect this storage alone; the answer then counts for no quorum
     * @param after the page has only keys after this one; empty to begin with the first key
     * @param partitions the partitions to read; empty for all that the storage holds
     * @param range the bounds, and the direction in which keys follow {@code after}
     * @param isLocal whether a replica may answer even if it votes only in its own region
     * @param mode can ask for another order
     * @param mayBeStale as for a {@link Read}
     */
    public record Scan(
            long placement,
            Bytes after,
            Bytes prefix,
            int limit,
            Set<PartitionId> partitions,
            long deadlineNanos,
            ScanRange range,
            boolean isLocal,
            ScanMode mode,
            boolean mayBeStale)
            implements StorageCall.Timed<RowPage> {
        /** A scan that waits for the batches of its rows. */
        public Scan(
                long placement,
                Bytes after,
                Bytes prefix,
                int limit,
                Set<PartitionId> partitions,
                long deadlineNanos,
                ScanRange range,
                boolean isLocal,
                ScanMode mode) {
            this(placement, after, prefix, limit, partitions, deadlineNanos, range, isLocal, mode, false);
        }

        /** A scan that needs replicas which vote in all quorums, not only in those of their region. */
        public Scan(
                long placement,
                Bytes after,
                Bytes prefix,
                int limit,
                Set<PartitionId> partitions,
                long deadlineNanos,
                ScanRange range) {
            this(placement, after, prefix, limit, partitions, deadlineNanos, range, false, ScanMode.MERGE);
        }

        /** An ascending scan without bounds. */
        public Scan(
                long placement, Bytes after, Bytes prefix, int limit, Set<PartitionId> partitions, long deadlineNanos) {
            this(placement, after, prefix, limit, partitions, deadlineNanos, ScanRange.ALL);
        }
    }

    /**
     * Asks a peer for the events that the asking node lacks.
     *
     * @param node the number of the asking node
     * @param clocks the clocks of the asking node, one for each partition to compare
     * @param wallMillis the wall time of the asking node, or 0. Peers need this time because they remove a value only
     *     when the value has expired for a majority
     * @param far present if the asking node is in another region
     * @param pin for a backup, the id of the {@link HomeCall.Pin} to read from; 0 for the present rows
     */
    public record Pull(
            long placement, int node, List<PartitionClock> clocks, long wallMillis, Optional<FarPull> far, long pin) {
        /** No node has this number, so the pull is not recorded as the progress of a peer. */
        private static final int BACKUP = Integer.MAX_VALUE;

        public Pull(long placement, int node, List<PartitionClock> clocks, long wallMillis, Optional<FarPull> far) {
            this(placement, node, clocks, wallMillis, far, 0);
        }

        /** A pull within a region. */
        public Pull(long placement, int node, List<PartitionClock> clocks, long wallMillis) {
            this(placement, node, clocks, wallMillis, Optional.empty());
        }

        public Pull(long placement, int node, List<PartitionClock> clocks) {
            this(placement, node, clocks, 0);
        }

        /** Asks for all rows of a partition from one snapshot. The pull changes nothing at the replica. */
        public static Pull ofBackup(long placement, PartitionId partition, long pin) {
            return new Pull(
                    placement,
                    BACKUP,
                    List.of(new PartitionClock(partition, DotSet.EMPTY, "backup", false, List.of())),
                    0,
                    Optional.empty(),
                    pin);
        }

        public boolean isOfBackup() {
            return node == BACKUP;
        }

        public boolean isBrief(PartitionId partition) {
            return far.isPresent() && far.get().brief().contains(partition);
        }
    }

    /**
     * The extra parameters of a pull from another region. The messages of such a pull are compressed, and its full
     * answers leave out the payloads that the asking node has.
     *
     * @param brief the partitions for which the asking node wants only the latest events. If it lacks more, the peer
     *     answers {@linkplain PullMessage.Unavailable#deferred deferred}, and the node gets the partition from its own
     *     region. The peer records the node's clock in either case
     */
    public record FarPull(Set<PartitionId> brief) {}

    /**
     * Asks for the changes after these positions of a feed. The answer covers as many partitions as fit into it, and
     * only those whose replica here votes.
     */
    public record Changes(FeedFilter filter, SortedMap<PartitionId, FeedPosition> positions)
            implements StorageCall<List<FeedPage>> {}

    /**
     * Asks for digests of consecutive ranges of a partition's keys, from one snapshot. A range ends after
     * {@code rowsPerRange} rows, and at each key in {@code ends}. The last range may end earlier, when the answer has
     * become large.
     *
     * @param common the dots that all compared replicas have. Only leaves with these dots count
     * @param after the first range begins after this key; empty to begin with the first key
     * @param ends the keys at which ranges must end, in ascending order. The answer stops at the last of these keys,
     *     which may be empty to mean the end of the partition. With an empty list, the answer goes as far as its size
     *     allows
     * @param rowsPerRange at least 1; 1 for a digest of each row
     * @param liveAtMillis leaves that have expired at this wall time do not count
     */
    public record Digest(
            long placement,
            PartitionId partition,
            DotSet common,
            Bytes after,
            List<Bytes> ends,
            int rowsPerRange,
            long liveAtMillis,
            long deadlineNanos)
            implements StorageCall.Timed<Digests> {
        /** The most keys in {@code ends}. */
        public static final int MOST_ENDS = 4_000;

        public Digest {
            ends = List.copyOf(ends);
        }
    }

    /**
     * Keeps a write for a replica on another node, which cannot be reached. The answer is how many writes are kept.
     *
     * @param registration the version of the agreed state since which the storage's node is a fallback, as far as the
     *     caller knows. A node registers as a fallback in the cluster register, and can end that registration. The
     *     storage refuses a hint under a registration that was {@linkplain NextHints#closed closed}
     * @param node the number of the node that the write is for
     * @param requestId the id of the mutation that made the delta
     * @param placement the version of a layout whose rules give the partition of the delta
     */
    public record KeepHint(
            long registration, int node, Delta delta, String requestId, long deadlineNanos, long placement)
            implements StorageCall.Timed<Long> {
        /** Under the first rules of the cluster. */
        public KeepHint(long registration, int node, Delta delta, String requestId, long deadlineNanos) {
            this(registration, node, delta, requestId, deadlineNanos, 0);
        }
    }

    /**
     * Asks for the next hints that the storage keeps for a node.
     *
     * @param closed the storage takes no more hints under this {@linkplain KeepHint#registration registration} or an
     *     earlier one
     * @param node the number of the node that the hints are for
     * @param delivered the ids of hints that the node has got, and that the storage now deletes
     */
    public record NextHints(long closed, int node, List<Long> delivered) implements StorageCall<HintPage> {
        public NextHints {
            delivered = List.copyOf(delivered);
        }
    }

    /**
     * Prepares the retirement of actors at a fallback. Replicas accept no further dots of a retired actor, so a write
     * that only a fallback has would be lost. The answer is how many hints are kept, plus the number of partitions that
     * the storage has yet to hand over, and the retirement waits until it is 0. If the storage keeps no hints at all,
     * it refuses from now on every hint with an event of these actors.
     *
     * @param first the first actor of a node that is not retired. The call concerns all earlier boots of that node
     */
    public record FenceHints(Actor first) implements StorageCall<Long> {}

    /**
     * Tells the storage of a time in which its region was cut off. Its replicas can then free expired values that were
     * written in that time, because no other region can have renewed them. The answer is always true.
     */
    public record NoteIsolation(Isolation isolation) implements StorageCall<Boolean> {}

    /**
     * Replaces the row of a key if it is damaged.
     *
     * @param row the join of the rows that other replicas have for the key
     * @param acceptsLoss whether to replace the damaged row even if it may hold an event that no other replica has
     */
    public record Mend(long placement, Key key, Row row, boolean acceptsLoss, long deadlineNanos)
            implements StorageCall.Timed<RowRepair> {}

    /**
     * Runs commands and requests on latches in order, each atomically. The storage may stop early: the answer has the
     * executions of one or more requests from the start of the list, and the remaining requests have not begun. Unless
     * the mode {@linkplain Mode#isUndoable defers} durability, the answer comes when all that the executed requests
     * have seen and done is durable.
     *
     * @param id the id of the first request; the following requests have the next ids
     * @param holder the program that acquires the latches of the keys; 0 for none
     * @param instantMillis the wall time at which the commands take place; 0 for the replica's present time
     * @param ticket under which the batch of the call carries its replies; null if the answer cannot be lost
     * @param maxReplyBytes a command with a larger reply is refused, and none begins once the replies are so large
     */
    public record Execute(
            long placement,
            List<? extends KeyRequest> requests,
            CommandId id,
            long holder,
            long instantMillis,
            Mode mode,
            long deadlineNanos,
            @Nullable CallTicket ticket,
            long maxReplyBytes)
            implements StorageCall.Timed<List<Execution>> {

        public Execute(
                long placement,
                List<? extends KeyRequest> requests,
                CommandId id,
                long holder,
                long instantMillis,
                Mode mode,
                long deadlineNanos) {
            this(placement, requests, id, holder, instantMillis, mode, deadlineNanos, null);
        }

        public Execute(
                long placement,
                List<? extends KeyRequest> requests,
                CommandId id,
                long holder,
                long instantMillis,
                Mode mode,
                long deadlineNanos,
                @Nullable CallTicket ticket) {
            this(placement, requests, id, holder, instantMillis, mode, deadlineNanos, ticket, Long.MAX_VALUE);
        }

        /** A latch ends this long after its holder has last used or renewed it. */
        public static final long LATCH_MILLIS = 2_000;

        /**
         * A call that has been in transit for longer than this is refused. So the sender can give up a call at a
         * replica that has stopped answering, and the commands do not run there after later commands have run
         * elsewhere.
         */
        public static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

        /**
         * No further command of a call begins once its earlier commands have this many arguments and changed element
         * rows in total, so that other calls get a turn.
         */
        public static final int STEPS = 2_000;

        /** Which retries the replica has to expect. Each constant includes the cases of the constants before it. */
        public enum Retries {
            /**
             * Nobody retries. The client has not chosen the id, so it cannot send the id again. The call is batched,
             * so a receipt replaces a lost answer, or the replica is on the coordinator's own node and fails with it.
             */
            NONE,
            /** Another replica may get a retry, so the changes are stored with their ids. */
            ELSEWHERE,
            /** This replica may get a retry too, so it keeps the replies for a while. */
            ANYWHERE,
            /** This call may be a retry, so the commands may have run before. */
            THIS_ONE
        }

        /** When the changes of commands become durable, and so may be sent to other replicas. */
        public enum Durability {
            /** Before the answer. */
            AT_ONCE,
            /** With a {@link HomeCall.Commit}; otherwise the changes are undone. They are stored without write ids. */
            UNDOABLE
        }

        /** What the coordinator knows or allows for one call. */
        public enum Option {
            /** The replica runs the commands even if it may lack elements of their keys, as no other replica can. */
            ACCEPTS_LAG,
            /** The commands need only see the writes of the replica's own region. */
            LOCAL,
            /**
             * The call retries a single command, and a quorum has answered that it knows no earlier attempt. This
             * affects the {@linkplain Ranking#hasAsked rank} of the new attempt.
             */
            HAS_ASKED,
            /** The replica may have missed a later expiry of a large collection, as for a {@link Mutate}. */
            MAY_LACK_EXPIRY,
            /**
             * The home runs the commands only after its recovery, and commits their changes in a {@link CommandBatch}.
             * A call with an epoch is refused without this option.
             */
            BATCHED,

            /**
             * The coordinator needs no deltas. So the home may fold the changes of a key in a batch into one write.
             */
            FOLDS,

            /**
             * All commands run in one step and at one instant, or the answer is {@link
             * io.dotkv.commands.Allowance#NOT_WHOLE}. They all read or all write. The answer to reads may still end
             * early, as when the replies are large.
             */
            WHOLE
        }

        /**
         * How a replica is to run the commands of a call.
         *
         * @param epoch the replica runs them only as the home of this epoch; with {@link HomeEpoch#NONE}, in any case
         */
        public record Mode(Retries retries, Durability durability, Set<Option> options, HomeEpoch epoch) {

            public Mode(Retries retries, Durability durability) {
                this(retries, durability, Set.of(), HomeEpoch.NONE);
            }

            public Mode in(HomeEpoch other) {
                return other.equals(epoch) ? this : new Mode(retries, durability, options, other);
            }

            public Mode with(Option option) {
                EnumSet<Option> more = EnumSet.of(option);
                more.addAll(options);
                return new Mode(retries, durability, more, epoch);
            }

            public Mode withIf(boolean holds, Option option) {
                return holds ? with(option) : this;
            }

            public boolean has(Option option) {
                return options.contains(option);
            }

            /** Whether the answer may come before the changes of the holder are durable. */
            public boolean isUndoable() {
                return durability == Durability.UNDOABLE;
            }

            /** Whether the answer comes when a batch with the changes is committed. */
            public boolean isBatched() {
                return has(Option.BATCHED) && !isUndoable();
            }

            /** Whether each change is stored with its write id, by which a replica recognizes a retry. */
            public boolean storesWriteIds() {
                return retries != Retries.NONE && !isUndoable();
            }

            /** Whether the replica keeps the replies for a while, to repeat them for a retry. */
            public boolean keepsReplies() {
                return retries == Retries.ANYWHERE || mayBeRetry();
            }

            public boolean mayBeRetry() {
                return retries == Retries.THIS_ONE;
            }
        }

        /** About how much memory the call holds. */
        public long sizeBytes() {
            long bytes = 0;
            for (KeyRequest request : requests) {
                bytes += request.sizeBytes();
            }
            return bytes;
        }
    }

    /** A step of the protocol for strict keys. */
    public record Paxos(PaxosCall call) implements StorageCall<PaxosReply> {}

    /**
     * Asks for the row keys of some groups that need work. A <i>group</i> is the strict keys that share one row. It
     * needs work when something in it expires, or its row can be removed. Each answer removes its groups from the
     * storage's queues. A group that still needs work is listed again later.
     */
    public record DueGroups() implements StorageCall<List<Key>> {}

    /** Asks for the durable clocks of these partitions, or of all held ones when none are named. */
    public record Clocks(Set<PartitionId> partitions) implements StorageCall<List<PartitionClock>> {}

    /** Applies one message of the answer to a pull. The storage answers with the number of new events. */
    public record Absorb(PullMessage message) implements StorageCall<Integer> {}

    /** Asks for the keys whose rows are known to be damaged and wait to be replaced, a thousand at most. */
    public record Damaged() implements StorageCall<List<Key>> {}

    public record Fullness() implements StorageCall<StorageFullness> {}

    /**
     * Replaces the memory limits of all databases, and asks for the next keys to evict.
     *
     * @param partitions the partitions in which this storage chooses keys
     * @param fullness the percentage of memory or disk that is used at the fullest of the storages that hold these
     *     partitions
     * @param sharing the number of partitions, including those in {@code partitions}, whose keys count together against
     *     a limit. If these are 16 of 64 partitions, they may hold a quarter of the database's limit between them. 0
     *     means that only {@code partitions} count
     * @param others how much the rest of the {@code sharing} partitions hold: one size for each storage and database
     */
    public record ChooseVictims(
            List<CacheRule> limits,
            SortedSet<PartitionId> partitions,
            int fullness,
            int sharing,
            List<CacheSize> others)
            implements StorageCall<Victims> {}

    /** Asks how much space the storage uses and has. */
    public record Usage() implements StorageCall<StorageUse> {}

    public record Describe() implements StorageCall<StorageDescription> {}
}
