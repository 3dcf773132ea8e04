package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.ScanRange;
import java.util.Optional;
import java.util.Set;

/** An operation that a client can request. Deadlines are monotonic nanoseconds of this process. */
public sealed interface Operation {
    /** How many replicas must take part. */
    Consistency level();

    /** When it is given up. */
    long deadlineNanos();

    /** About how much memory it holds while it is in flight, beside what is read. */
    default long sizeBytes() {
        return 0;
    }

    /**
     * A put, a delete, or an update of data types.
     *
     * @param requestId names the write, for retries; never empty
     * @param isSloppy whether other members may keep it for replicas that cannot be reached, and count in their place
     */
    record Write(
            Key key,
            Mutation<ContextToken> mutation,
            Consistency level,
            String requestId,
            long deadlineNanos,
            boolean isSloppy)
            implements Operation {
        /** A write that only replicas take. */
        public Write(
                Key key, Mutation<ContextToken> mutation, Consistency level, String requestId, long deadlineNanos) {
            this(key, mutation, level, requestId, deadlineNanos, false);
        }

        /** A put, or a delete without payload. */
        public Write(
                Key key,
                Optional<Bytes> payload,
                Optional<ContextToken> context,
                Consistency level,
                String requestId,
                long deadlineNanos) {
            this(key, new Mutation.Replace<>(payload, context), level, requestId, deadlineNanos);
        }

        /** The same, which other members may keep for replicas that cannot be reached, or may not. */
        public Write sloppy(boolean sloppy) {
            return new Write(key, mutation, level, requestId, deadlineNanos, sloppy);
        }

        /** {@code put}, {@code delete} or {@code update}. */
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
     * A read of one key.
     *
     * @param session the context of an earlier answer: the answer of this read reflects all that it covers
     * @param monotonic whether what is answered is made sure to be on a majority of the replicas first, so that later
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
            implements Operation {
        /** A read of all values, whatever their size. */
        public Read(Key key, Consistency level, Optional<ContextToken> session, boolean monotonic, long deadlineNanos) {
            this(key, level, session, monotonic, Portion.WHOLE, deadlineNanos);
        }

        /** A read that promises what its level does. */
        public Read(Key key, Consistency level, long deadlineNanos) {
            this(key, level, Optional.empty(), false, deadlineNanos);
        }

        /** The level that it is done at when there are so many replicas: what is monotonic has to ask a majority. */
        public Consistency levelAmong(int replicas) {
            boolean isLess = level == Consistency.LOCAL_QUORUM
                    || level.required(replicas) < Consistency.QUORUM.required(replicas);
            return monotonic && isLess ? Consistency.QUORUM : level;
        }
    }

    /**
     * A read of one page of keys, in byte order.
     *
     * @param prefix keys that begin with this only
     * @param page where the page before ended; empty for the first
     * @param pageSize at most so many keys, positive
     * @param portion how large the answer may be, and whether it may omit values of a key
     * @param withContent whether each entry has all that is under its key, instead of its plain values
     * @param range the bounds and the direction
     */
    record Scan(
            Bytes prefix,
            Optional<PageToken> page,
            int pageSize,
            Consistency level,
            Portion portion,
            boolean withContent,
            long deadlineNanos,
            ScanRange range)
            implements Operation {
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

        /** A scan of plain values whose pages may be as large as they become. */
        public Scan(Bytes prefix, Optional<PageToken> page, int pageSize, Consistency level, long deadlineNanos) {
            this(prefix, page, pageSize, level, Portion.MOST_BYTES, false, deadlineNanos);
        }

        /** How large the answer may be. */
        public int maxBytes() {
            return (int) portion.bytes();
        }
    }
}
