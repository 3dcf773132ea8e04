package io.dotkv.engine.journal.events;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Arrays.compareUnsigned;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import org.jspecify.annotations.Nullable;

/** A cursor over the entries of one kind. One thread at a time. */
final class EventCursor implements Cursor {
    private final MergingCursor runs;
    private final byte[] from;
    private State state = State.BEFORE;
    private byte @Nullable [] key;
    private @Nullable DamagedDataException damage;

    private enum State {
        BEFORE,
        AT_KEY,
        AT_END
    }

    EventCursor(RunSet set, byte[] from, byte[] to) {
        this.runs = set.cursor(from, to);
        this.from = from;
    }

    @Override
    public boolean next() {
        if (damage != null) {
            throw damage;
        }
        return switch (state) {
            case BEFORE -> move(from);
            case AT_KEY -> move(null);
            case AT_END -> false;
        };
    }

    @Override
    public boolean seek(byte[] target) {
        return move(compareUnsigned(target, from) < 0 ? from : target);
    }

    private boolean move(byte @Nullable [] target) {
        state = State.AT_END;
        key = null;
        damage = null;
        try {
            boolean isFound = target == null ? runs.next() : runs.seek(target);
            while (isFound && runs.entry().isDeletion()) {
                isFound = runs.next();
            }
            state = isFound ? State.AT_KEY : State.AT_END;
            return isFound;
        } catch (DamagedDataException e) {
            damage = e;
            throw e;
        }
    }

    /** Walks from the start of the range: runs are read forwards, and no reader of events goes back. */
    @Override
    public boolean seekBefore(byte[] target) {
        byte[] last = null;
        for (boolean isFound = seek(from); isFound && compareUnsigned(key(), target) < 0; isFound = next()) {
            last = key();
        }
        state = State.AT_END;
        return last != null && seek(last);
    }

    @Override
    public byte[] key() {
        checkState(state == State.AT_KEY, "the cursor is not at a key");
        key = key == null ? runs.entry().key() : key;
        return key;
    }

    @Override
    public byte[] value() {
        checkState(state == State.AT_KEY, "the cursor is not at a key");
        return runs.entry().value();
    }

    @Override
    public void close() {}
}
