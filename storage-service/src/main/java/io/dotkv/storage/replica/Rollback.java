package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.collection.ElementIndexes;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.write.RollbackLog;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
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
    /** The rows of so many events are covered in one write. */
    private static final int STEP_EVENTS = 10_000;

    private final RowWriter rows;
    private final ElementIndexes indexes;
    private final Engine engine;

    Rollback(RowWriter rows, ElementIndexes indexes, Engine engine) {
        this.rows = rows;
        this.indexes = indexes;
        this.engine = engine;
    }

    /** Stages the rows of a program as they were before it. Its segments must be restored already. */
    public void undo(RollbackLog.Writer program) {
        rows.staging().rollbackLog().end(program).forEach(this::restore);
    }

    /** Stages the rows as they were before a segment of a program, whose later segments are restored already. */
    public void restore(RollbackLog.Writer program, int segment) {
        RollbackLog log = rows.staging().rollbackLog();
        restoreAll(log.rowsBefore(program, segment, engine, rows.store().keys()), log.spilledEvents(program));
    }

    /** A withdrawal may have given the present rows a residual context, which the stored earlier ones lack. */
    private void restoreAll(SequencedMap<Key, Row> earlier, DotSet undone) {
        earlier.forEach((key, before) -> {
            Row present = readable(key);
            restore(
                    key,
                    present == null || present.context().isEmpty()
                            ? before
                            : covering(
                                    before,
                                    present.context().intersect(rows.clock()).minus(undone)));
        });
    }

    /**
     * Brings about the state in which the programs that an earlier process has left open never ran. After a crash in
     * between, the next start does all of it again.
     *
     * @param write writes what is staged
     */
    void recover(Runnable write) {
        RollbackLog log = rows.staging().rollbackLog();
        RollbackLog.Leftover left = log.recover(engine, rows.store().keys());
        if (left.events().isEmpty()) {
            return;
        }
        DotSet baseBefore = rows.clock().union(left.events()).base();
        rows.log().forget(left.events());
        restoreAll(left.rows(), left.events());
        for (byte[] segment : left.segments().reversed()) {
            write.run();
            restoreAll(RollbackLog.rowsBefore(segment, engine), left.events());
        }
        coverBehindGap(baseBefore, left.events(), write);
        log.end(left);
        write.run();
    }

    /**
     * Stages the state that a crash would leave of a batch, which may still be committed. Its segments must be
     * restored already.
     *
     * @return the deltas that bring its events back without their effect, except those of segments
     */
    public List<Delta> withdraw(RollbackLog.Writer program, Actor own) {
        RollbackLog log = rows.staging().rollbackLog();
        List<Delta> blanks = log.blanksOf(program);
        DotSet events = DotSet.of(blanks.stream()
                        .flatMap(blank -> blank.events().stream())
                        .toList())
                .union(log.spilledEvents(program));
        DotSet baseBefore = rows.clock().base();
        rows.forget(own, events);
        log.end(program).forEach(this::restore);
        coverBehindGap(baseBefore, events, () -> {});
        return blanks;
    }

    /** The base now ends at the first gap. Rows have relied on it to cover their own events behind that gap. */
    private void coverBehindGap(DotSet baseBefore, DotSet forgotten, Runnable afterStep) {
        DotSet behindGap = baseBefore.minus(rows.clock().base()).minus(forgotten);
        rows.staging().rollbackLog().cover(behindGap);
        for (DotSet rest = behindGap; !rest.isEmpty(); afterStep.run()) {
            DotSet step = rest.intersect(DotSet.upTo(rest.actorAt(0), rest.boundAt(0, 0) + STEP_EVENTS));
            cover(step);
            rest = rest.minus(step);
        }
    }

    /** Gives each row its own events or all of them, whichever is shorter. */
    private void cover(DotSet events) {
        SequencedMap<Key, List<Dot>> byRow = new LinkedHashMap<>();
        BiConsumer<Key, Dot> note = (key, event) -> {
            if (events.contains(event)) {
                byRow.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(event);
            }
        };
        rows.staging().forEachEvent(note);
        rows.store().logRecords(engine, events, (event, key) -> note.accept(key, event));
        int runs = events.boundCount(0) / 2;
        byRow.forEach((key, own) -> {
            Row row = readable(key);
            if (row != null) {
                rows.staging().change(key, row, covering(row, own.size() < runs ? DotSet.of(own) : events));
            }
        });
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
