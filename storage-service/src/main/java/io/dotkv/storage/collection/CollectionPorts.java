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

/** The parts of a replica that the code for collections uses. */
public record CollectionPorts(RowWriter rows, ElementIndexes indexes, HistoryWriter history, Peers peers) {

    /** What this replica knows of its peers, the other replicas of the partition. */
    public interface Peers {

        /** The events of a clock that all peers have durably. */
        DotSet everywhere(DotSet clock);

        /** The largest number of these events that one peer lacks. Peers without a recent pull do not count. */
        long mostLacked(DotSet events);

        /** Whether a node is a peer that votes and has pulled recently. */
        boolean isAtWork(int node);

        /** Whether a node is a peer in another region. */
        boolean isFar(int node);

        /** Whether the partition has replicas in another region. */
        boolean hasFar();

        /** The longest time for which a peer in another region has not reported its clock; 0 without regions. */
        long farSilenceMillis();

        /** The longest time for which any peer has not reported its clock. */
        long silenceMillis();

        /** Whether all members of the cluster are known to support a feature. */
        boolean support(Feature feature);

        /**
         * Whether a peer has reported a clock with this event, and this replica has all events of that clock. True for
         * a node that is no peer.
         */
        boolean hasSeen(int node, Dot event);

        /** Whether {@link #hasSeen} holds for all peers that are {@linkplain #isAtWork at work}. */
        boolean haveSeen(Dot event);

        /** Which writes of peers may be concurrent with a removal here; null until the peers are known. */
        @Nullable
        Concurrency concurrency(DotSet clock);
    }

    /** Adds to a new write the {@linkplain Resets cancels and removal marks} for the leaves that it removes. */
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
