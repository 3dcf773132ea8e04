package io.dotkv.client.locks;

import java.util.List;
import java.util.OptionalLong;

/**
 * The answer to a lease that has asked for a lock.
 *
 * @param token the fencing token, if the lease has the lock
 * @param holders the oldest first; none if the lock is kept for others that wait
 */
public record LockResult(OptionalLong token, List<LockHolder> holders) {
    public boolean isAcquired() {
        return token.isPresent();
    }
}
