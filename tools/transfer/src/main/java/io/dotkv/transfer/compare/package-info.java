/**
 * {@code dotkv compare}: compares two running servers of the Redis protocol. A {@code KeyspaceComparison} scans both,
 * and hands batches of keys to workers. A worker has a {@code KeyComparison}, which looks at types and expiries, leaves
 * the elements to a {@code ContentComparison}, and can have a {@code KeyRepair} copy the keys that differ. A
 * {@code Switchover} compares while the writers run, learns from {@code ChangeTracking} what they change, and so has
 * little left to compare when it has stopped them.
 */
@NullMarked
package io.dotkv.transfer.compare;

import org.jspecify.annotations.NullMarked;
