package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.replica.retry.OwnAttempt;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The short path of a put whose value replaces the whole row. It reads nothing and joins nothing, and stages exactly
 * what {@link RowWriter} would. Whatever it cannot tell, it leaves to that.
 *
 * <p>One thread.
 */
public final class PlainPuts {
    private final RowWriter rows;
    private final RecentWrites recent;
    private final Staging staging;

    PlainPuts(RowWriter rows, RecentWrites recent) {
        this.rows = rows;
        this.recent = recent;
        this.staging = rows.staging();
    }

    /**
     * The summary of a row, if a put that replaces all it has seen may be {@linkplain #coordinate coordinated} by it.
     */
    public @Nullable RowSummary summary(Key key) {
        return isSettled(key) ? staging.summaries().get(key) : null;
    }

    /** The same from the row, which was just read. */
    public @Nullable RowSummary summary(Key key, Row row) {
        return !staging.changes(key) && rows.answers().areNone() ? RowSummary.of(row) : null;
    }

    /**
     * Whether the stored row and the clock are the whole state of a key. They are not if the open batch has changed the
     * key, or while the replica has received only a part of a full answer to a pull. A write that can be undone needs
     * the old row.
     */
    private boolean isSettled(Key key) {
        return !staging.changes(key)
                && rows.answers().areNone()
                && !staging.rollbackLog().isRecording();
    }

    /**
     * Stages the put of an own client.
     *
     * @param value with the next dot of this node, and a time above that of the old value
     */
    public StampedWrite coordinate(Key key, Leaf value, RowSummary old, @Nullable WriteId name, OwnAttempt attempt) {
        Delta delta = deltaOf(key, value, old, name == null ? null : attempt);
        stage(delta, old, name);
        return new StampedWrite(delta, old.isLiveAt(value.time().millis()) ? 1 : 0, false);
    }

    /** @param attempt null for a put without a write id */
    public Delta deltaOf(Key key, Leaf value, RowSummary old, @Nullable OwnAttempt attempt) {
        Dot replaced = old.dot();
        DotSet seen =
                replaced == null ? rows.clock().base() : rows.clock().base().with(replaced);
        return new Delta(
                key,
                List.of(value),
                seen.with(value.dot()),
                List.of(value.dot()),
                Optional.empty(),
                List.of(),
                attempt == null ? null : attempt.ofPut(value.time(), old.time()));
    }

    /** Stages the write of another replica's client, if it is a new plain put that replaces the whole row. */
    public boolean apply(Delta write, @Nullable WriteId name) {
        Key key = write.key();
        if (!isNewPut(write) || !isSettled(key) || !rows.admits(write)) {
            return false;
        }
        if (recent.isAllCovered(key, rows.clock(), write.context())) {
            stage(write, null, name);
            return true;
        }
        RowSummary old = staging.summaries().get(key);
        boolean isCovered = old != null && (old.dot() == null || write.context().contains(old.dot()));
        if (isCovered) {
            stage(write, old, name);
        }
        return isCovered;
    }

    private boolean isNewPut(Delta write) {
        if (write.leaves().size() != 1
                || write.events().size() != 1
                || write.history().isPresent()
                || !write.parts().isEmpty()) {
            return false;
        }
        Leaf value = write.leaves().getFirst();
        return value.path().isEmpty()
                && value.dot().equals(write.events().getFirst())
                && !rows.clock().contains(value.dot());
    }

    private void stage(Delta put, @Nullable RowSummary old, @Nullable WriteId name) {
        Key key = put.key();
        Dot dot = put.events().getFirst();
        var _ = rows.log().take(dot);
        recent.event(dot, key);
        staging.event(dot, key, name, put.attempt());
        if (name != null) {
            rows.writes().learn(name, dot, key, put.attempt());
        }
        rows.writes().unsettle(key);
        staging.overwrite(
                key, old, new Row(put.leaves(), put.context().minus(rows.clock().base())));
    }
}
