package io.dotkv.client.locks;

import io.dotkv.client.call.DotKvException;
import java.util.List;

/** Is told how the wait for a lock goes. It runs on a thread of the client, and the wait goes on when it returns. */
public interface LockListener {
    /** Others have the lock, or are ahead in its queue. Told once, when the wait begins. */
    default void waiting(List<LockHolder> holders) {}

    /** The cluster does not answer, and the wait goes on. Told once for each outage. */
    default void unavailable(DotKvException failure) {}

    /** The wait is over, and these have the lock. */
    default void gaveUp(List<LockHolder> holders) {}
}
