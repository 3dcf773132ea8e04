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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of the storage layer. Each request of the data path carries its placement number, which is the version
 * of the layout that it was made under, and a deadline in monotonic nanoseconds of this process.
 */
public final class Requests {
    private Requests() {}

    /**
     * Assigns the storage to a node of a cluster, with the partitions that it holds. Idempotent; called before anything
     * else and after every change of the layout. An assignment with a boot number makes that boot durable; before the
     * first one the storage serves reads and applies, and coordinates no writes.
     */
    public record Assume(Assignment assignment) implements StorageCall<AssignmentAck> {}

    /**
     * Reads the row of a key as this replica exports it; a row without leaves when nothing is there.
     *
     * @param held a row of the key that the caller has. It does not change the answer, but its payloads need not be
     *     sent
     * @param isLocal whether the replica's {@linkplain PartitionClock#votesLocally local vote} is enough
     */
    public record Read(long placement, Key key, long deadlineNanos, Row held, boolean isLocal)
            implements StorageCall.Timed<Row> {
        /** A read that needs the full vote. */
        public Read(long placement, Key key, long deadlineNanos, Row held) {
            this(placement, key, deadlineNanos, held, false);
        }

        /** A read by a caller that holds nothing. */
        public Read(long placement, Key key, long deadlineNanos) {
            this(placement, key, deadlineNanos, Row.EMPTY);
        }
    }

    /**
     * Changes a key.
     *
     * @param requestId names the mutation: the same id within 20 minutes gives the same dots again
     * @param isLocal as for a {@link Read}
     * @param mayLackExpiry whether the replica refuses with {@link Refusal.Cause#MAY_LACK_EXPIRY} instead of deleting
     *     a large collection that has expired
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
        /** A change that needs the full vote. */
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

        /** The new plain value; empty for all that is no put. */
        public Optional<Bytes> payload() {
            return mutation.payload();
        }

        /** What a put or deletion replaces; empty to replace everything that the replica has seen. */
        public Optional<DotSet> context() {
            return mutation.context();
        }
    }

    /** Asks whether the replica has an attempt of a write, which it would repeat for a retry. */
    public record FindWrite(long placement, Key key, String requestId, long deadlineNanos)
            implements StorageCall.Timed<Boolean> {}

    /**
     * Applies a delta of another replica.
     *
     * @param requestId the id of the mutation that made the delta, or {@link WriteId#WITHOUT_NAME}; empty for a repair
     */
    public record Apply(long placement, Delta delta, String requestId, long deadlineNanos)
            implements StorageCall.Timed<Confirmation> {}

    /**
     * Applies the writes of a program or a pipeline, all in one batch or none. The fence is the highest of their
     * partitions.
     */
    public record ApplyAll(long placement, PackedWrites writes, long deadlineNanos)
            implements StorageCall.Timed<Confirmation> {}

    /**
     * Reads a page of rows in byte order of the key. It skips reserved keys, unless the prefix is reserved.
     *
     * @param placement 0 for a look at this storage alone, which votes for nothing
     * @param after keys after this one only; empty to begin with the first
     * @param prefix keys that begin with this only
     * @param limit at most so many rows
     * @param partitions of these partitions; of all held ones when empty
     * @param range the bounds, and the direction in which keys follow {@code after}
     * @param isLocal as for a {@link Read}
     */
    public record Scan(
            long placement,
            Bytes after,
            Bytes prefix,
            int limit,
            Set<PartitionId> partitions,
            long deadlineNanos,
            ScanRange range,
            boolean isLocal)
            implements StorageCall.Timed<RowPage> {
        /** A scan that needs the full vote. */
        public Scan(
                long placement,
                Bytes after,
                Bytes prefix,
                int limit,
                Set<PartitionId> partitions,
                long deadlineNanos,
                ScanRange range) {
            this(placement, after, prefix, limit, partitions, deadlineNanos, range, false);
        }

        /** An ascending scan without bounds. */
        public Scan(
                long placement, Bytes after, Bytes prefix, int limit, Set<PartitionId> partitions, long deadlineNanos) {
            this(placement, after, prefix, limit, partitions, deadlineNanos, ScanRange.ALL);
        }
    }

    /**
     * Asks for what is missing.
     *
     * @param node the number of the node that asks
     * @param clocks its clocks, of the partitions to compare
     * @param wallMillis its wall time, or 0. Values are removed when they have expired for a majority
     * @param far present if the node that asks is in another region
     */
    public record Pull(long placement, int node, List<PartitionClock> clocks, long wallMillis, Optional<FarPull> far) {
        /** No node has this number, so the pull is not recorded as the progress of a peer. */
        private static final int BACKUP = Integer.MAX_VALUE;

        /** A pull within a region. */
        public Pull(long placement, int node, List<PartitionClock> clocks, long wallMillis) {
            this(placement, node, clocks, wallMillis, Optional.empty());
        }

        /** A pull that does not tell the time. */
        public Pull(long placement, int node, List<PartitionClock> clocks) {
            this(placement, node, clocks, 0);
        }

        /** Asks for all rows of a partition from one snapshot. It changes nothing at the replica. */
        public static Pull ofBackup(long placement, PartitionId partition) {
            return new Pull(
                    placement,
                    BACKUP,
                    List.of(new PartitionClock(partition, DotSet.EMPTY, "backup", false, List.of())));
        }

        public boolean isOfBackup() {
            return node == BACKUP;
        }

        public boolean isBrief(PartitionId partition) {
            return far.isPresent() && far.get().brief().contains(partition);
        }
    }

    /**
     * What a pull from another region asks besides. Its messages are compressed, and its full answers leave out the
     * payloads that the asker has.
     *
     * @param brief the partitions that the asker gets from its own region if it lacks more than the latest events. It
     *     is then {@linkplain PullMessage.Unavailable#deferred deferred}; its clock counts as reported all the same
     */
    public record FarPull(Set<PartitionId> brief) {}

    /** Asks for the changes behind these positions, of as many partitions as fit into an answer and vote here. */
    public record Changes(FeedFilter filter, SortedMap<PartitionId, FeedPosition> positions)
            implements StorageCall<List<FeedPage>> {}

    /**
     * Asks for digests of consecutive ranges of a partition's keys, from one snapshot. A range ends after so many rows,
     * and at each of the ends; the last may end earlier, when the answer has become large.
     *
     * @param common only leaves with these dots count: what the replicas to be compared all cover
     * @param after keys after this one only; empty to begin with the first
     * @param ends where ranges end, ascending, the last one also the answer; empty for the end of the partition, which
     *     may be the last. With none, the answer goes as far as it may become large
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
        /** At most so many ends. */
        public static final int MOST_ENDS = 4_000;

        public Digest {
            ends = List.copyOf(ends);
        }
    }

    /**
     * Keeps a write for a replica on another node, which cannot be reached. The answer is how many writes are kept.
     *
     * @param registration since which version of the agreed state the storage's node keeps writes for others, as far as
     *     the caller knows
     * @param node the number of the node that the write is for
     * @param requestId the id of the mutation that made the delta
     */
    public record KeepHint(long registration, int node, Delta delta, String requestId, long deadlineNanos)
            implements StorageCall.Timed<Long> {}

    /**
     * Asks for writes that are kept for a node.
     *
     * @param closed nothing is kept any more under this registration or an earlier one
     * @param node the number of the node that they are for
     * @param delivered ids of hints for that node, which are deleted
     */
    public record NextHints(long closed, int node, List<Long> delivered) implements StorageCall<HintPage> {
        public NextHints {
            delivered = List.copyOf(delivered);
        }
    }

    /**
     * If the storage keeps no hints, it takes no hint with an event of these actors any more. The answer is how many
     * hints are kept, plus the number of partitions that the storage has yet to hand over.
     *
     * @param first the actors are the earlier boots of its node
     */
    public record FenceHints(Actor first) implements StorageCall<Long> {}

    /** Lets the replicas free expired values that no other region can know. The answer is true. */
    public record NoteIsolation(Isolation isolation) implements StorageCall<Boolean> {}

    /**
     * Replaces the row of a key if it is damaged.
     *
     * @param row the join of what other replicas export of the key
     * @param acceptsLoss whether to replace it although it may hold an event that none of them has
     */
    public record Mend(long placement, Key key, Row row, boolean acceptsLoss, long deadlineNanos)
            implements StorageCall.Timed<RowRepair> {}

    /**
     * Runs commands and requests on latches in order, each atomically. The answer has the executions of the first
     * requests, at least one, and comes when all that they have seen and done is durable. The others have not begun.
     *
     * @param id of the first request
     * @param holder the transaction that acquires the latches of the keys; 0 for none
     * @param instantMillis the wall time at which the commands take place; 0 for the replica's present time
     * @param onStaged for a single command at a storage {@linkplain Storage#isInProcess in this process}: is told of
     *     its change before the answer, if other replicas may have that change before it is durable here
     */
    public record Execute(
            long placement,
            List<? extends KeyRequest> requests,
            CommandId id,
            long holder,
            long instantMillis,
            Mode mode,
            long deadlineNanos,
            @Nullable Consumer<Execution> onStaged)
            implements StorageCall.Timed<List<Execution>> {

        /** Commands whose changes are told only by the answer. */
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

        /** A latch ends so long after its holder has last touched it. */
        public static final long LATCH_MILLIS = 2_000;

        /**
         * A call that has been under way for longer is refused. So its sender can give it up at a silent replica, and
         * the commands do not run there after later ones have run elsewhere.
         */
        public static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

        /** No further command is begun after so many arguments and changed element rows, so that others get a turn. */
        public static final int STEPS = 2_000;

        /** Which retries the replica has to reckon with. Each case includes those before it. */
        public enum Retries {
            /** Nobody retries: the client cannot, and the coordinator fails together with the replica. */
            NONE,
            /** Another replica may get a retry, so the changes are stored with their ids. */
            ELSEWHERE,
            /** This replica may get one too, so it keeps the replies for a while. */
            ANYWHERE,
            /** The commands may have run before. */
            THIS_ONE
        }

        /** When the changes of commands become durable, and so may be sent to other replicas. */
        public enum Durability {
            /** Before the answer. */
            AT_ONCE,
            /** At some time after the answer. A {@link ConfirmRequest} waits for that. */
            DEFERRED,
            /** With a {@link HomeCall.Commit}, without which they are undone. They are stored without write ids. */
            UNDOABLE
        }

        /** What the coordinator knows or allows for one call. */
        public enum Option {
            /** The replica runs the commands even if it may lack elements of their keys. No replica did better. */
            ACCEPTS_LAG,
            /** The commands need only see the writes of the replica's own region. */
            LOCAL,
            /** A quorum knows no earlier attempt of the command; see {@link Ranking#hasAsked}. */
            HAS_ASKED,
            /** The replica may have missed a later expiry of a large collection, as for a {@link Mutate}. */
            MAY_LACK_EXPIRY
        }

        /** The terms on which a replica runs commands. */
        public record Mode(Retries retries, Durability durability, Set<Option> options) {
            /** Terms without options. */
            public Mode(Retries retries, Durability durability) {
                this(retries, durability, Set.of());
            }

            public Mode with(Option option) {
                EnumSet<Option> more = EnumSet.of(option);
                more.addAll(options);
                return new Mode(retries, durability, more);
            }

            public Mode withIf(boolean holds, Option option) {
                return holds ? with(option) : this;
            }

            public boolean has(Option option) {
                return options.contains(option);
            }

            /** Whether the answer may come before the changes of the holder are durable. */
            public boolean isDeferred() {
                return durability != Durability.AT_ONCE;
            }

            public boolean isUndoable() {
                return durability == Durability.UNDOABLE;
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

    /** Takes some rows of strict keys in which something expires, or which can go. A row that stays is listed again. */
    public record DueGroups() implements StorageCall<List<Key>> {}

    /** Asks for the durable clocks of these partitions, or of all held ones when none are named. */
    public record Clocks(Set<PartitionId> partitions) implements StorageCall<List<PartitionClock>> {}

    /** Takes one message of a pull from another replica. The answer is the number of new events. */
    public record Absorb(PullMessage message) implements StorageCall<Integer> {}

    /** Asks for the keys whose rows are known to be damaged and wait to be replaced, a thousand at most. */
    public record Damaged() implements StorageCall<List<Key>> {}

    /** Asks how full the storage and its caches are. */
    public record Fullness() implements StorageCall<StorageFullness> {}

    /**
     * Replaces the limits of all databases, and asks for the next keys to evict.
     *
     * @param partitions those in which this storage chooses
     * @param fullness the highest {@link Fullness} among the storages that hold them
     * @param sharing how many partitions, with those, use their shares of each limit in common; 0 for those alone
     * @param others what the other partitions among them hold: one size for each storage and database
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

    /** Asks what the storage is and holds. */
    public record Describe() implements StorageCall<StorageDescription> {}
}
