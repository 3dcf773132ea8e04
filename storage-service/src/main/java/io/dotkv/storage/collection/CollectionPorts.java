package io.dotkv.storage.collection;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Concurrency;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.Resets;
import io.dotkv.kernel.types.RowEdit;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

        /** The same for all of them. */
        long silenceMillis();

        /** Whether all are known to have a feature. */
        boolean support(Feature feature);

        /** Whether a node has had an event, and this replica has all that it had then. True if it is none of them. */
        boolean hasSeen(int node, Dot event);

        /** The same for all that are {@linkplain #isAtWork at work}. */
        boolean haveSeen(Dot event);

        /** Which of their writes may be concurrent with one here; null if one of them knows no records of removals. */
        @Nullable
        Concurrency concurrency(DotSet clock);
    }

    /** A write that begins here, with the {@linkplain Resets records} of what it takes away from a row. */
    public Delta withResets(Delta write, Row before, long wallMillis) {
        Concurrency concurrency = before.leaves().isEmpty() ? null : peers.concurrency(rows.clock());
        return concurrency == null ? write : Resets.recorded(write, before, concurrency, wallMillis);
    }

    /** Stages a change that no client has asked for, and that cannot fail. */
    void write(Actor own, Key key, Row before, long wallMillis, Consumer<RowEdit> change) {
        RowEdit edit = new RowEdit();
        change.accept(edit);
        try {
            Delta delta = edit.draft(
                            key,
                            before.fill(rows.clock()),
                            history.next(own, key),
                            HybridTime.ofMillis(wallMillis),
                            wallMillis)
                    .delta(peers.everywhere(rows.clock()));
            rows.join(history.record(withResets(delta, before, wallMillis), before, wallMillis, false), before);
        } catch (ImpossibleChangeException e) {
            throw new IllegalStateException("marks, heads and records can always be written", e);
        }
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
