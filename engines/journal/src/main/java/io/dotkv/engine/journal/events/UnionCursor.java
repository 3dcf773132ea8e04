package io.dotkv.engine.journal.events;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Arrays.compareUnsigned;

import io.dotkv.storage.api.engine.Cursor;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Walks a few cursors whose keys are all different as one, and leaves out the manifest. One thread at a time. */
final class UnionCursor implements Cursor {
    private final List<Cursor> parts;
    private final boolean[] isAtKey;
    private @Nullable Runnable whenClosed;
    private boolean hasBegun;
    private int least = -1;

    UnionCursor(List<Cursor> parts, Runnable whenClosed) {
        this.parts = parts;
        this.isAtKey = new boolean[parts.size()];
        this.whenClosed = whenClosed;
    }

    @Override
    public boolean next() {
        if (!hasBegun) {
            return moveAll(Cursor::next);
        }
        if (least >= 0) {
            isAtKey[least] = parts.get(least).next();
        }
        return choose();
    }

    @Override
    public boolean seek(byte[] key) {
        return moveAll(part -> part.seek(key));
    }

    private boolean moveAll(Predicate<Cursor> move) {
        for (int each = 0; each < isAtKey.length; each++) {
            isAtKey[each] = move.test(parts.get(each));
        }
        hasBegun = true;
        return choose();
    }

    private boolean choose() {
        least = -1;
        for (int each = 0; each < isAtKey.length; each++) {
            if (isAtKey[each] && (least < 0 || compareUnsigned(parts.get(each).key(), key()) < 0)) {
                least = each;
            }
        }
        return least >= 0 && (!EventManifest.isKey(key()) || next());
    }

    @Override
    public boolean seekBefore(byte[] key) {
        byte[] last = null;
        for (Cursor part : parts) {
            if (part.seekBefore(key) && (last == null || compareUnsigned(part.key(), last) > 0)) {
                last = part.key();
            }
        }
        if (last == null) {
            return moveAll(_ -> false);
        }
        return EventManifest.isKey(last) ? seekBefore(last) : seek(last);
    }

    @Override
    public byte[] key() {
        return present().key();
    }

    @Override
    public byte[] value() {
        return present().value();
    }

    private Cursor present() {
        checkState(least >= 0, "the cursor is not at a key");
        return parts.get(least);
    }

    @Override
    public void close() {
        if (whenClosed != null) {
            parts.forEach(Cursor::close);
            whenClosed.run();
            whenClosed = null;
        }
    }
}
