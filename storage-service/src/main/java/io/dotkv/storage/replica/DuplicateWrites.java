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
 * Applies {@link DuplicateWriteRules} to writes that have events of several attempts.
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
                // The next reader of the row reports the damage, and the engine has noted its own damage.
            }
        });
    }

    /**
     * Removes or cancels the surplus attempts of the writes of one key. The delta carries the whole row. Otherwise a
     * removal could reach a replica without the write that has replaced the attempt, or a cancel without the addition
     * that is to count. The removal or cancel could then outlive that write.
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
