package io.dotkv.storage.api.strict;

import io.dotkv.kernel.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Changes of the keys of one group. All are applied, in order, if all conditions hold. Otherwise none is.
 *
 * <p>A {@link Group} is a set of strict keys that are stored in one row and agreed on together. Its <i>version</i> is a
 * number that grows with each transaction. The group also keeps the receipts of its recent transactions, each with the
 * version that the group had after that transaction.
 */
public record Transaction(List<Condition> conditions, List<Change> changes) {
    public static final Transaction READ = new Transaction(List.of(), List.of());

    public Transaction {
        conditions = List.copyOf(conditions);
        changes = List.copyOf(changes);
    }

    public static Transaction of(Change change, Condition... conditions) {
        return new Transaction(List.of(conditions), List.of(change));
    }

    /** What must be true of a key. */
    public sealed interface Condition {
        Bytes key();
    }

    /** The key has this version. A key without a value has the version 0. */
    public record HasVersion(Bytes key, long version) implements Condition {}

    public record HasValue(Bytes key, Bytes value) implements Condition {}

    public record Exists(Bytes key) implements Condition {}

    /** A change of a key. A time to live of 0 means that the key does not expire. */
    public sealed interface Change {
        Bytes key();
    }

    /** Sets the value and the time to live. */
    public record Put(Bytes key, Bytes value, long ttlMillis) implements Change {

        /** A value for {@code ttlMillis} that leaves the key's time to live as it is. */
        public static final long KEEP_TTL = -1;
    }

    public record Delete(Bytes key) implements Change {}

    /**
     * Adds to a decimal number, if the sum is within the bounds. A key without a value counts as 0.
     *
     * @param ttlMillis applies only to a key without a value; an existing key keeps its time to live
     */
    public record Increment(Bytes key, long amount, long min, long max, long ttlMillis) implements Change {}

    /** Sets the time to live of a key that has a value. */
    public record Expire(Bytes key, long ttlMillis) implements Change {}

    /**
     * A step in moving receipts out of their group, to keep the group's row small: first {@link Archive}, then
     * {@link Forget}. The step is alone in its transaction, can be repeated, and gets no receipt itself.
     */
    public sealed interface ReceiptMove extends Change {
        @Override
        default Bytes key() {
            return Bytes.EMPTY;
        }
    }

    /**
     * Copies receipts of a group into a new {@linkplain ReceiptPages page}, which is a separate row for receipts. The
     * writes of these receipts must have been chosen.
     */
    public record Archive(List<Receipt> receipts) implements ReceiptMove {}

    /**
     * Drops from a group the receipts of its versions above {@code afterVersion}, up to and including
     * {@code upToVersion}. An {@link Archive} of these receipts must have been chosen before, so that a retry still
     * finds them.
     *
     * <p>Only receipts with a {@linkplain TransactionId#isSingle single} request id, such as a UUID, are dropped. A
     * client can also number its requests, as in {@code worker#7}. Those receipts stay in the group, because each write
     * of that client has to compare its number with the last one.
     */
    public record Forget(long afterVersion, long upToVersion) implements ReceiptMove {
        public boolean covers(Receipt receipt) {
            return receipt.id().isSingle() && receipt.version() > afterVersion && receipt.version() <= upToVersion;
        }
    }

    public Optional<ReceiptMove> move() {
        return changes.size() == 1 && changes.getFirst() instanceof ReceiptMove move
                ? Optional.of(move)
                : Optional.empty();
    }

    public boolean isRead() {
        return changes.isEmpty();
    }

    /** About how much memory the transaction holds. */
    public long sizeBytes() {
        long bytes = 512;
        for (Condition condition : conditions) {
            bytes += condition.key().length() + (condition instanceof HasValue has ? has.value.length() : 0);
        }
        for (Change change : changes) {
            bytes += change.key().length() + (change instanceof Put put ? put.value.length() : 0);
            bytes += change instanceof Archive archive ? 128L * archive.receipts.size() : 0;
        }
        return bytes;
    }

    /** A hash that is equal in every process. It reveals that an id is reused for a different transaction. */
    int fingerprint() {
        int hash = 0;
        for (Condition condition : conditions) {
            hash = 31 * (31 * hash + Arrays.hashCode(condition.key().array()))
                    + switch (condition) {
                        case HasVersion has -> Long.hashCode(has.version);
                        case HasValue has -> Arrays.hashCode(has.value.array());
                        case Exists exists -> -1;
                    };
        }
        for (Change change : changes) {
            hash = 31 * (31 * hash + Arrays.hashCode(change.key().array()))
                    + switch (change) {
                        case Put put -> Arrays.hashCode(put.value.array()) + Long.hashCode(put.ttlMillis);
                        case Increment increment ->
                            Objects.hash(increment.amount, increment.min, increment.max, increment.ttlMillis);
                        case Delete _, ReceiptMove _ -> -1;
                        case Expire expire -> Long.hashCode(expire.ttlMillis);
                    };
        }
        return hash;
    }
}
