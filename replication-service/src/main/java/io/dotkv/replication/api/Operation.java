package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Access.Role;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.ScanRange;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Something that a client can ask. Deadlines are monotonic nanoseconds of this process. The operations on plain keys
 * and data types are declared here.
 *
 * @param <R> the type of the value in the operation's {@link Result}
 */
public sealed interface Operation<R>
        permits Operation.Write,
                Operation.Read,
                Operation.ReadContent,
                Operation.Scan,
                Operation.Explain,
                Operation.Session,
                Operation.Authorize,
                Operation.Invalid,
                RunCommands,
                CommitCommands,
                SpillCommands,
                CountCopies,
                BatchOperation,
                StrictOperation,
                LockOperation,
                ListFewKeys,
                FeedOperation,
                AdminOperation,
                BackupOperation {

    /** All that the operation reads, writes or administers. Its result reveals no other data. */
    List<Access> access();

    /**
     * Whether the operation waits or streams as long as its client likes. The client can lose its roles meanwhile, so
     * they are checked again while such an operation runs.
     */
    default boolean lasts() {
        return false;
    }

    /**
     * Whether the operation only continues or finishes what earlier operations have begun, as a renewal of latches or a
     * commit does. A user's limits on requests per second and on bytes in flight do not stop such an operation.
     */
    default boolean isFollowUp() {
        return false;
    }

    /** The id that identifies a write in retries; empty if there is none. */
    default String requestId() {
        return "";
    }

    /** An operation that is sent to replicas at a level of consistency. */
    sealed interface Coordinated {

        Consistency level();

        long deadlineNanos();

        /** About how much memory the operation holds while it is in flight, not counting the data that it reads. */
        default long sizeBytes() {
            return 0;
        }
    }

    /**
     * A put, a delete, or an update of data types.
     *
     * @param requestId identifies the write in retries; never empty
     * @param isSloppy whether other members may keep the write for unreachable replicas, as hints, which then count
     *     towards the level
     */
    record Write(
            Key key,
            Mutation<ContextToken> mutation,
            Consistency level,
            String requestId,
            long deadlineNanos,
            boolean isSloppy,
            boolean isRetry)
            implements Operation<AppliedWrite>, Coordinated {
        /** An attempt that the client has not marked as a retry. */
        public Write(
                Key key,
                Mutation<ContextToken> mutation,
                Consistency level,
                String requestId,
                long deadlineNanos,
                boolean isSloppy) {
            this(key, mutation, level, requestId, deadlineNanos, isSloppy, false);
        }

        public Write(
                Key key, Mutation<ContextToken> mutation, Consistency level, String requestId, long deadlineNanos) {
            this(key, mutation, level, requestId, deadlineNanos, false);
        }

        /** A put, or a delete if the payload is absent. */
        public Write(
                Key key,
                Optional<Bytes> payload,
                Optional<ContextToken> context,
                Consistency level,
                String requestId,
                long deadlineNanos) {
            this(key, new Mutation.Replace<>(payload, context), level, requestId, deadlineNanos);
        }

        public Write sloppy(boolean sloppy) {
            return new Write(key, mutation, level, requestId, deadlineNanos, sloppy, isRetry);
        }

        /**
         * A copy of this write, with or without the client's mark as a retry. The coordinator of a marked write looks
         * for its earlier attempts.
         */
        public Write retry(boolean marked) {
            return new Write(key, mutation, level, requestId, deadlineNanos, isSloppy, marked);
        }

        /** Whether the write is applied only if the key has the expected values. */
        public boolean isConditional() {
            return mutation instanceof Mutation.Replace && mutation.dependsOnState();
        }

        @Override
        public List<Access> access() {
            return List.of((isConditional() ? Role.READ_WRITE : Role.WRITE).onStored(key.bytes()));
        }

        public String verb() {
            return switch (mutation) {
                case Mutation.Typed<ContextToken> update -> "update";
                case Mutation.Replace<ContextToken> replace -> replace.payload().isPresent() ? "put" : "delete";
            };
        }

        @Override
        public long sizeBytes() {
            return 512L + key.bytes().length() + mutation.sizeBytes();
        }
    }

    /**
     * A read of the plain values of one key.
     *
     * @param session the context of an earlier answer: the answer of this read reflects all writes that this context
     *     covers
     * @param monotonic whether the read first makes sure that a majority of the replicas has its answer, so that later
     *     reads at QUORUM show it or something newer
     * @param portion how much of the values the answer may have
     */
    record Read(
            Key key,
            Consistency level,
            Optional<ContextToken> session,
            boolean monotonic,
            Portion portion,
            long deadlineNanos)
            implements Operation<PlainValues>, Coordinated {
        public Read(Key key, Consistency level, Optional<ContextToken> session, boolean monotonic, long deadlineNanos) {
            this(key, level, session, monotonic, Portion.WHOLE, deadlineNanos);
        }

        /** A read with no guarantee beyond that of its level. */
        public Read(Key key, Consistency level, long deadlineNanos) {
            this(key, level, Optional.empty(), false, deadlineNanos);
        }

        @Override
        public List<Access> access() {
            return List.of(Role.READ.onStored(key.bytes()));
        }
    }

    /**
     * A read of everything under a key: its plain values and its data types.
     *
     * @param page present to read large collections page by page: the token of the page, which is empty for the first
     * @param namesLargeString whether a page names a string of more than 16 MiB. Otherwise such a key is refused,
     *     because a client that does not expect the name would take the key for empty
     */
    record ReadContent(Read read, Optional<String> page, boolean namesLargeString) implements Operation<KeyContent> {

        public ReadContent(Read read) {
            this(read, Optional.empty(), false);
        }

        @Override
        public List<Access> access() {
            return read.access();
        }
    }

    /**
     * A read of one page of keys, in byte order.
     *
     * @param page where the page before ended; empty for the first
     * @param pageSize the most keys of the page; positive
     * @param portion how large the answer may be, and whether it may omit values of a key
     * @param withContent whether each entry has the data types of its key too, and not only the plain values
     * @param range the bounds and the direction
     * @param isOfKeys whether the caller needs only the keys. The scan may then omit the values of long strings, which
     *     need further reads
     * @param listing null unless a Redis command lists the keys, which can have another order
     */
    record Scan(
            Bytes prefix,
            Optional<PageToken> page,
            int pageSize,
            Consistency level,
            Portion portion,
            boolean withContent,
            long deadlineNanos,
            ScanRange range,
            boolean isOfKeys,
            @Nullable KeyQuery listing)
            implements Operation<ScanPage>, Coordinated {
        /** A scan whose caller reads the values. */
        public Scan(
                Bytes prefix,
                Optional<PageToken> page,
                int pageSize,
                Consistency level,
                Portion portion,
                boolean withContent,
                long deadlineNanos,
                ScanRange range) {
            this(prefix, page, pageSize, level, portion, withContent, deadlineNanos, range, false, null);
        }
        /** An ascending scan without bounds. */
        public Scan(
                Bytes prefix,
                Optional<PageToken> page,
                int pageSize,
                Consistency level,
                int maxBytes,
                boolean withContent,
                long deadlineNanos) {
            this(
                    prefix,
                    page,
                    pageSize,
                    level,
                    new Portion(maxBytes, Set.of()),
                    withContent,
                    deadlineNanos,
                    ScanRange.ALL);
        }

        /** A scan of plain values whose pages are limited only by the largest message size. */
        public Scan(Bytes prefix, Optional<PageToken> page, int pageSize, Consistency level, long deadlineNanos) {
            this(prefix, page, pageSize, level, Portion.MOST_BYTES, false, deadlineNanos);
        }

        public int maxBytes() {
            return (int) portion.bytes();
        }

        /**
         * The scan needs the role to read its prefix. If all keys between its bounds share a longer prefix, the role
         * for that longer prefix is enough.
         */
        @Override
        public List<Access> access() {
            Bytes enclosed = enclosedPrefix(range.start().array(), range.end().array());
            boolean isNarrower = enclosed.length() > prefix.length()
                    && DatabaseKeys.databaseOf(enclosed) == DatabaseKeys.databaseOf(prefix);
            return List.of(Role.READ.onStored(isNarrower ? enclosed : prefix));
        }

        /**
         * The prefix of all keys from {@code start} up to, but not including, {@code end}. From {@code a/} to
         * {@code a0} it is {@code a/}, since {@code a0} is the first key behind all keys with that prefix.
         */
        private static Bytes enclosedPrefix(byte[] start, byte[] end) {
            int common = Arrays.mismatch(start, end);
            if (common < 0) {
                return Bytes.wrap(start);
            }
            boolean endsAtSuccessor = common == end.length - 1
                    && common < start.length
                    && Byte.toUnsignedInt(end[common]) == Byte.toUnsignedInt(start[common]) + 1;
            return Bytes.wrap(Arrays.copyOf(start, endsAtSuccessor ? common + 1 : common));
        }
    }

    /** Tells what each replica has of a key, and why. */
    record Explain(Key key) implements Operation<KeyExplanation> {

        @Override
        public List<Access> access() {
            return List.of(Role.READ.onStored(key.bytes()));
        }
    }

    /**
     * Stands for a connection or stream that carries many operations. It does nothing, and ends only by failing, when
     * the credentials of its client are valid no more.
     */
    record Session() implements Operation<Boolean> {

        @Override
        public List<Access> access() {
            return List.of();
        }

        @Override
        public boolean lasts() {
            return true;
        }
    }

    /**
     * Stands for something that a protocol does by itself, such as publishing a message. It is denied, limited and
     * audited like any operation, and does nothing. Its value is always true.
     */
    record Authorize(List<Access> access) implements Operation<Boolean> {}

    /**
     * A request that breaks the rules of its protocol. It is denied, limited, audited and counted like any other, and
     * is then refused.
     *
     * @param access what the request names, as far as that can be told
     */
    record Invalid<R>(Failure failure, List<Access> access) implements Operation<R> {}
}
