package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes the changes of programs back that were not committed, or are void. No other replica has any of them.
 *
 * <p>In a running process the events of the program stay in the clock, and have no effect. After a crash they leave the
 * clock. The disk may have lost the commit, and then pulls must bring these events back with their effects.
 *
 * <p>One thread, the shard's.
 */
public final class Rollback {
    private final RowWriter rows;
    private final ElementIndexes indexes;
    private final Engine engine;

    Rollback(RowWriter rows, ElementIndexes indexes, Engine engine) {
        this.rows = rows;
        this.indexes = indexes;
        this.engine = engine;
    }

    /** Stages the rows of a program as they were before it. */
    public void undo(RollbackLog.Writer program) {
        rows.staging().rollbackLog().end(program).forEach(this::restore);
    }

    /**
     * Stages the state in which the programs that an earlier process has left open never ran. Returns whether there
     * were any.
     */
    boolean recover() {
        RollbackLog.Leftover left =
                rows.staging().rollbackLog().recover(engine, rows.store().keys());
        if (left.rows().isEmpty()) {
            return false;
        }
        DotSet baseBefore = rows.clock().base();
        rows.log().forget(left.events());
        restoreBesideGap(left, baseBefore);
        return true;
    }

    /**
     * Stages the state that a crash would leave of a batch, which may still be committed.
     *
     * @return the deltas that bring its events back without their effect
     */
    public List<Delta> withdraw(RollbackLog.Writer program, Actor own) {
        RollbackLog log = rows.staging().rollbackLog();
        List<Delta> blanks = log.blanksOf(program);
        DotSet events = DotSet.of(
                blanks.stream().flatMap(blank -> blank.events().stream()).toList());
        DotSet baseBefore = rows.clock().base();
        rows.forget(own, events);
        restoreBesideGap(new RollbackLog.Leftover(log.end(program), events), baseBefore);
        return blanks;
    }

    private void restoreBesideGap(RollbackLog.Leftover left, DotSet baseBefore) {
        // The base now ends at the first gap. Rows have relied on it to cover the events behind that gap.
        DotSet behindGap = baseBefore.minus(rows.clock().base()).minus(left.events());
        left.rows().forEach((key, row) -> restore(key, covering(row, behindGap)));
        rows.staging().rollbackLog().cover(behindGap);
        Set<Key> later = new LinkedHashSet<>(rows.staging().keys());
        rows.store().logRecords(engine, behindGap, (_, key) -> later.add(key));
        for (Key key : later) {
            Row row = readable(key);
            if (row != null) {
                rows.staging().change(key, row, covering(row, behindGap));
            }
        }
    }

    private static Row covering(Row row, DotSet events) {
        return new Row(row.leaves(), row.context().union(events));
    }

    private void restore(Key key, Row before) {
        indexes.restoring(key, before);
        Row present = readable(key);
        if (present != null) {
            rows.staging().change(key, present, before);
        } else {
            rows.restoreDamaged(key, before);
        }
    }

    private @Nullable Row readable(Key key) {
        try {
            return rows.row(key);
        } catch (DamagedRowException e) {
            return null;
        }
    }
}
