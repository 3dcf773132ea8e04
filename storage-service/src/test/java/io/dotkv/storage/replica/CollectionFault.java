package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.ExpiryIndex;
import java.util.ArrayList;
import java.util.List;

/** Mistakes that are easily made with large collections, planted from outside to see that the model finds them. */
enum CollectionFault {
    NONE,
    /** A delete removes the head, and its mark reaches no other replica. */
    MARK_STAYS_AT_ITS_REPLICA,
    /** A mark covers what its replica has not seen, so that a delete wins over a concurrent addition. */
    MARK_COVERS_CONCURRENT_WRITES,
    /** A removal reaches the row of an element, but not its inline leaves. */
    INLINE_LEAVES_ARE_NOT_REMOVED,
    /** A mark goes before the other replicas have the deletions of the sweep. */
    MARK_GOES_EARLY,
    /** The size is not in the batch of the rows, and is older than they are after a crash. */
    SIZE_IS_WRITTEN_APART,
    /** The same for the order. */
    ORDER_IS_WRITTEN_APART,
    /** A crash ends the sweep for good. */
    SWEEP_IS_FORGOTTEN;

    /** A delta as the other replicas get it. */
    Delta sent(Delta right) {
        boolean hasMark = right.parts().stream().anyMatch(part -> !marksOf(part).isEmpty());
        if (this == INLINE_LEAVES_ARE_NOT_REMOVED && !hasMark && !right.parts().isEmpty()) {
            DotSet own = Row.dotsOf(right.leaves()).union(DotSet.of(right.events()));
            return new Delta(right.key(), right.leaves(), own, right.events()).withParts(right.parts());
        }
        return right.withParts(right.parts().stream().map(this::partSent).toList());
    }

    private Delta partSent(Delta part) {
        List<Leaf> marks = marksOf(part);
        List<Leaf> leaves = new ArrayList<>(part.leaves());
        if (this == MARK_STAYS_AT_ITS_REPLICA) {
            leaves.removeAll(marks);
        } else if (this == MARK_COVERS_CONCURRENT_WRITES) {
            leaves.replaceAll(leaf -> marks.contains(leaf) ? widened(leaf) : leaf);
        }
        return new Delta(part.key(), leaves, part.context(), part.events());
    }

    private static List<Leaf> marksOf(Delta part) {
        return LargeCollections.clearMarks(new Row(part.leaves(), part.context()));
    }

    private static Leaf widened(Leaf mark) {
        DotSet covered = LargeCollections.clocksOf(List.of(mark));
        for (Actor actor : List.copyOf(covered.actors())) {
            covered = actor.equals(mark.dot().actor())
                    ? covered
                    : covered.union(DotSet.upTo(actor, covered.highest(actor) + 10));
        }
        ByteWriter writer = new ByteWriter(32);
        Encoding.writeDotSet(writer, covered);
        return new Leaf(mark.dot(), mark.path(), mark.time(), Bytes.wrap(writer.toByteArray()), 0);
    }

    /** What a crash leaves of an engine. */
    void crashed(Peer peer, Key control, View earlier) {
        EngineKeys keys = Host.STORE.keys();
        peer.tamper(batch -> {
            byte[] header = earlier.get(keys.elementIndex(control));
            if (this == SIZE_IS_WRITTEN_APART && header != null) {
                batch.put(keys.elementIndex(control), header);
            } else if (this == ORDER_IS_WRITTEN_APART) {
                CollectionModel.keysWith(peer.engine, keys.elementOrder(control)).stream()
                        .filter(entry -> earlier.get(entry.array()) == null)
                        .forEach(entry -> batch.delete(entry.array()));
            } else if (this == SWEEP_IS_FORGOTTEN) {
                ExpiryIndex due = new ExpiryIndex(keys, peer.engine);
                due.take(Integer.MAX_VALUE, 1_000).forEach(mark -> due.move(mark.key(), mark.millis(), 0));
                due.addTo(batch);
            }
        });
    }
}
