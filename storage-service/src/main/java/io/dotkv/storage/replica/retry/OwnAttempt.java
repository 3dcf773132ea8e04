package io.dotkv.storage.replica.retry;

import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Ranking;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An attempt of a write that begins at this replica. It makes the {@link AttemptFacts} of each row that it changes.
 *
 * @param digest see {@link AttemptFacts#digest}
 * @param isKept see {@link AttemptFacts#isKept}
 */
public record OwnAttempt(Ranking ranking, int digest, boolean isKept) {
    /** The facts of a put that replaces a plain row. */
    public AttemptFacts ofPut(HybridTime time, HybridTime replaced) {
        return new AttemptFacts(ranking.rankOf(time, replaced), 1, 0, digest, isKept, List.of());
    }

    /**
     * The facts of any change of a row.
     *
     * @param elsewhere the newest time among the leaves of other rows that the attempt replaces
     */
    public AttemptFacts of(
            Delta delta, Row before, HybridTime time, HybridTime elsewhere, List<AttemptFacts.Amount> amounts) {
        Row brought = new Row(delta.leaves(), delta.context());
        HybridTime replaced = elsewhere;
        for (Leaf leaf : before.leaves()) {
            if (delta.context().contains(leaf.dot()) && brought.leaf(leaf.dot()).isEmpty()) {
                replaced = replaced.max(leaf.time());
            }
        }
        return new AttemptFacts(
                ranking.rankOf(time, replaced),
                delta.events().size(),
                shapeOf(delta.events(), brought),
                digest,
                isKept,
                amounts);
    }

    /** A put of a plain value has the shape 0, as the checksum of no bytes. */
    private static int shapeOf(List<Dot> events, Row brought) {
        CRC32C hash = new CRC32C();
        for (int step = 0; step < events.size(); step++) {
            Leaf made = brought.leaf(events.get(step)).orElse(null);
            if (made == null || step > 0) {
                hash.update(made == null ? '-' : '+');
            }
            if (made != null) {
                hash.update(made.path().array());
            }
        }
        return (int) hash.getValue();
    }
}
