package io.dotkv.replication.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.replication.api.Access.Role;
import java.util.List;
import java.util.Optional;

/** An operation on a lease or a lock. Whoever knows the id of a lease can use it. */
public sealed interface LockOperation<R> extends Operation<R> {

    /** The most holders of one lock. */
    int MAX_HOLDERS = 16;

    /** The name of its lock; empty if it concerns a lease alone. */
    default Optional<Bytes> lock() {
        return Optional.empty();
    }

    @Override
    default List<Access> access() {
        return List.of(new Access(Role.WRITE, lock()));
    }

    /** A lease, with the time for which it was granted. */
    record Lease(String id, long ttlMillis) {}

    /** Creates a lease. */
    record Grant(long ttlMillis, long deadlineNanos) implements LockOperation<Lease> {}

    /** Begins the time of a lease again. */
    record KeepAlive(String lease, long deadlineNanos) implements LockOperation<Lease> {}

    /** Ends a lease, if it has not ended. The value is always true. */
    record Revoke(String lease, long deadlineNanos) implements LockOperation<Boolean> {}

    /**
     * The wish to hold a lock.
     *
     * @param holders how many may hold it at once
     * @param value what others see of the holder, such as its address
     */
    record Claim(Bytes name, int holders, String lease, String value) {}

    /**
     * A holder of a lock.
     *
     * @param slot which of the allowed holders it is, from 0
     * @param token above the tokens of all that got the lock before
     * @param version of its key
     */
    record Holder(int slot, String lease, String value, long token, long version) {}

    /** Gets a lock, or waits for it for so long, in order of arrival. Returns the holders. */
    record Lock(Claim claim, long waitNanos, long deadlineNanos) implements LockOperation<List<Holder>> {

        @Override
        public Optional<Bytes> lock() {
            return Optional.of(claim.name());
        }

        @Override
        public boolean lasts() {
            return true;
        }

        /** The claimant among the holders, if it has got the lock. */
        public Optional<Holder> acquiredIn(List<Holder> holders) {
            return holders.stream()
                    .filter(holder -> holder.lease().equals(claim.lease()))
                    .findFirst();
        }
    }

    /** Gives a lock back, if the lease has it. The value is always true. */
    record Unlock(Bytes name, String lease, long deadlineNanos) implements LockOperation<Boolean> {

        @Override
        public Optional<Bytes> lock() {
            return Optional.of(name);
        }
    }

    /** Lists the holders, the oldest first. It counts as a write: the ids of their leases suffice to revoke them. */
    record GetHolders(Bytes name, long deadlineNanos) implements LockOperation<List<Holder>> {

        @Override
        public Optional<Bytes> lock() {
            return Optional.of(name);
        }
    }

    /**
     * A lock that is held.
     *
     * @param holders the oldest first
     * @param waiters how many leases have a place in its queue
     */
    record Taken(Bytes name, List<Tenure> holders, int waiters) {}

    /** A holder without its lease. A lease can hold locks of other prefixes, and its id suffices to end it. */
    record Tenure(String value, long token) {}

    /** Lists the locks that are held. It needs what {@link GetHolders} would need for all of them. */
    record ListLocks(ListRequest page) implements LockOperation<Listing<Taken>> {

        @Override
        public List<Access> access() {
            return List.of(Role.WRITE.on(page.prefix()));
        }
    }
}
