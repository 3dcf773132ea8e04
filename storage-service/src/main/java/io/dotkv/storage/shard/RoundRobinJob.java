package io.dotkv.storage.shard;

import io.dotkv.storage.replica.Replica;
import java.util.List;

/**
 * A job whose step looks at a limited number of rows, in all replicas together. The next step goes on where that limit
 * was reached, so a replica with much work does not keep the others waiting.
 */
final class RoundRobinJob implements Job {
    private final int rows;
    private final Work work;
    private int first;

    /** The job's work at one replica. */
    interface Work {

        /** Looks at about so many rows at most, and returns how many it has looked at. */
        int stage(Replica replica, int limit);
    }

    /** @param rows how many a step looks at */
    RoundRobinJob(int rows, Work work) {
        this.rows = rows;
        this.work = work;
    }

    @Override
    public Due step(List<Replica> replicas) {
        int left = rows;
        for (int visited = 0; visited < replicas.size(); visited++) {
            int index = (first + visited) % replicas.size();
            Replica replica = replicas.get(index);
            boolean hasWholeStep = left == rows;
            int looked = replica.isAbandoned() ? 0 : work.stage(replica, left);
            if (looked > 0) {
                replica.maintenance().foundWork();
            }
            left -= looked;
            if (left <= 0) {
                // A replica that got only the rest of a step begins the next one.
                first = hasWholeStep ? index + 1 : index;
                return Due.SOON;
            }
        }
        return Due.NEXT_SECOND;
    }
}
