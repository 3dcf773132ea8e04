/**
 * Locks and elections. {@link io.dotkv.client.locks.Locks} gives a {@link io.dotkv.client.locks.HeldLock}, which has a
 * lease of its own: {@code LockWait} asks until it has the lock, and {@code KeptLease} renews the lease from the start
 * of the wait to the release. Both stand on {@link io.dotkv.client.locks.AsyncLeases}, which has the single calls.
 */
@NullMarked
package io.dotkv.client.locks;

import org.jspecify.annotations.NullMarked;
