package io.dotkv.storage.collection;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;

/** What collections use of their replica. */
public record CollectionPorts(RowWriter rows, ElementIndexes indexes, HistoryWriter history, Peers peers) {

    /** The other replicas of the partition. */
    public interface Peers {

        /** The events of a clock that all of them have durably. */
        DotSet everywhere(DotSet clock);

        /** The most of these events that one of them lacks. Those that have been silent for a while do not count. */
        long mostLacked(DotSet events);

        /** Whether a node is one of them, votes, and has not been silent for a while. */
        boolean isAtWork(int node);

        /** Whether a node is one of them, in another region. */
        boolean isFar(int node);

        /** The longest time for which one in another region has not reported; 0 without regions. */
        long farSilenceMillis();

        /** Whether all are known to have a feature. */
        boolean support(Feature feature);
    }

    /** @throws NotServedException if the row is damaged */
    Row row(Key key) {
        try {
            return rows.row(key);
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
    }
}
