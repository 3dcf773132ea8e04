/**
 * Commits the batches of this node's storage, and decides those that a fault has left. {@code BatchSender} brings each
 * {@code BatchFlight} to a {@code BatchQuorum}. {@code Recoveries} begins a {@code BatchRecovery} for a new home or a
 * batch that is held for too long, and {@code RecoveryPlan} is the core of that. A {@code BatchInquiry} ends the
 * batches that were decided already. {@code ReceiptSearch} finds out what has become of a call without an answer.
 * {@code docs/internals/homes.md} has the rules.
 */
@NullMarked
package io.dotkv.replication.commit;

import org.jspecify.annotations.NullMarked;
