package io.dotkv.replication.strict.paxos;

import io.dotkv.kernel.Key;
import io.dotkv.replication.route.KeyText;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;

/**
 * A transaction on one group.
 *
 * @param row the key of the group's row
 * @param asksProposer whether a read goes to the proposer even if the replicas agree. It then sees, or outdates, every
 *     proposal that was made before
 */
public record StrictCall(Key row, Transaction transaction, TransactionId id, boolean asksProposer, long deadlineNanos) {
    /** How error messages begin. */
    public String subject() {
        return (transaction.isRead() ? "The strict read of " : "The strict write of ")
                + (row.bytes().startsWith(KeySpace.RESTORES.prefix())
                        ? "the cluster's record of backups and restores"
                        : KeyText.of(new Key(KeySpace.KEYS.nameOf(row))));
    }
}
