package io.dotkv.commands.stream;

import io.dotkv.kernel.collections.StreamId;
import io.dotkv.kernel.collections.StreamRecord.Entry;
import io.dotkv.kernel.collections.StreamRecord.Origin;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The entries that {@code XREAD} returns. The iteration stops before an entry that has arrived ahead of an earlier
 * entry of the same <i>writer</i>, the actor that added both. The reader would otherwise go on from the later id, and
 * never get the earlier entry. Used by one thread.
 *
 * <p>The iteration does not stop at such an entry if another writer has added an entry with a higher id. During a cut,
 * the missing entry cannot arrive, and stopping would hide all newer entries of the reader's own region. Besides, with
 * two writers a reader can miss entries however long it waits.
 */
final class EntriesInOrder implements Iterator<Entry> {

    private final SlotStream stream;
    private final Iterator<Entry> rest;
    private Origin previous = Origin.UNKNOWN;
    private @Nullable Entry next;
    private boolean isHeldBack;

    EntriesInOrder(SlotStream stream, StreamId after) {
        this.stream = stream;
        this.rest = stream.entriesAbove(after).iterator();
    }

    @Override
    public boolean hasNext() {
        if (next == null && !isHeldBack && rest.hasNext()) {
            Entry entry = rest.next();
            isHeldBack = mustWait(entry);
            next = isHeldBack ? null : entry;
            previous = entry.origin();
        }
        return next != null;
    }

    @Override
    public Entry next() {
        Entry entry = hasNext() ? next : null;
        if (entry == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return entry;
    }

    private boolean mustWait(Entry entry) {
        long token = entry.origin().token();
        return !previous.equals(new Origin(token, entry.origin().number() - 1))
                && !stream.isOwn(entry)
                && stream.writers().stream()
                        .noneMatch(other ->
                                other.token() != token && other.latest().isAbove(entry.id()))
                && stream.mayHaveOvertaken(entry);
    }
}
