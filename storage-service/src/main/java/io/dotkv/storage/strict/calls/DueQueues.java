package io.dotkv.storage.strict.calls;

import io.dotkv.kernel.Key;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the groups that are due from several queues, in their order. After a full answer it goes on with the next
 * queue, so that steady expiries in one partition do not keep the others waiting. Any thread.
 */
final class DueQueues {
    private int first;

    interface Source {

        /** Moves up to so many groups to a list. */
        void take(List<Key> into, int limit);
    }

    synchronized List<Key> take(List<Source> queues, int limit) {
        List<Key> due = new ArrayList<>();
        int index = first;
        for (int left = queues.size(); left > 0 && due.size() < limit; left--) {
            index %= queues.size();
            queues.get(index++).take(due, limit - due.size());
        }
        first = due.size() < limit ? 0 : index;
        return due;
    }
}
