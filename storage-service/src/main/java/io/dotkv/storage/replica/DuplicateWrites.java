package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.types.Cancels;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.retry.DuplicateWriteRules;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Settles writes that have run more than once, because a retry has reached a replica that did not know the earlier
 * attempt. {@link DuplicateWriteRules} finds what is surplus. If the value of one attempt has been replaced or deleted,
 * the values of the attempts without a higher rank are removed too. If several attempts have made the same addition,
 * all but one are cancelled.
 *
 * <p>One thread, the shard's.
 */
final class DuplicateWrites {
    private final RowWriter rows;
    private final HistoryWriter history;

    DuplicateWrites(RowWriter rows, HistoryWriter history) {
        this.rows = rows;
        this.history = history;
    }

    /** Stages the removal or cancelling of surplus attempts, for each write that may have some. */
    void settle(Actor own, long wallMillis) {
        rows.writes().unsettled().forEach((key, names) -> {
            try {
                if (Holders.mayRewrite(rows.holds(), key)) {
                    settle(own, wallMillis, key, names);
                }
            } catch (DamagedRowException | DamagedDataException e) {
                // The key is skipped. A damaged row is reported by its next reader, and an engine that finds its data
                // damaged has noted that itself.
            }
        });
    }

    /**
     * Removes or cancels the surplus attempts of the writes of one key. The delta carries the whole row, so that no
     * replica gets a removal or cancel without the write that justifies it. For a removal, that is the write that has
     * replaced another attempt. For a cancel, it is the addition that is to count. If that write were lost and the
     * removal or cancel survived, no attempt would be left.
     */
    private void settle(Actor own, long wallMillis, Key key, List<WriteId> names) throws DamagedRowException {
        Row row = rows.row(key);
        Set<Dot> going = new LinkedHashSet<>();
        List<Cancels.Surplus> surplus = new ArrayList<>();
        for (WriteId name : names) {
            DuplicateWriteRules rules = new DuplicateWriteRules(rows.writes().find(name));
            going.addAll(rules.superseded(row, rows.clock()));
            surplus.addAll(rules.surplus());
        }
        List<Leaf> staying = row.leaves().stream()
                .filter(leaf -> !going.contains(leaf.dot()))
                .toList();
        List<Leaf> settled = Cancels.with(staying, surplus, history.next(own, key));
        names.forEach(rows.writes()::settled);
        if (!settled.equals(row.leaves())) {
            history.rewrite(own, key, row, settled, wallMillis, false);
        }
    }
}
