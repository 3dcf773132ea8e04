/**
 * The batches of commands at a storage. At the home, {@code HomeBatches} collects writes in a {@code TentativeBatch},
 * and gives it to its node through the {@code BatchOutbox}. At each replica, {@code BatchCalls} takes the calls of
 * homes and recoveries, and {@code HeldBatches} keeps what the cores {@code BatchAcceptor} and {@code ReceiptTable}
 * decide. {@code BatchWaits} holds back the readers that must not miss a batch. A {@code SpillTask} moves the writes of
 * a large program to the {@code SegmentStore}. {@code docs/internals/homes.md} has the rules.
 */
@NullMarked
package io.dotkv.storage.commit;

import org.jspecify.annotations.NullMarked;
