package io.dotkv.engine.journal.events;

import java.util.List;

/** Walks several runs as one: of each key the newest entry, which may be a deletion. One thread at a time. */
final class MergingCursor {
    private final List<RunCursor> cursors;

    /** A binary heap of the indexes of the cursors that are at an entry. */
    private final int[] heap;

    private final RunBlock[] entries;
    private int size;

    /** @param runs the oldest first */
    MergingCursor(List<SortedRun> runs, RangeTombstones tombstones, byte[] to) {
        cursors = runs.stream().map(run -> new RunCursor(run, tombstones, to)).toList();
        entries = cursors.stream().map(RunCursor::entry).toArray(RunBlock[]::new);
        heap = new int[entries.length];
    }

    RunBlock entry() {
        return entries[heap[0]];
    }

    boolean seek(byte[] key) {
        size = 0;
        for (int each = 0; each < entries.length; each++) {
            if (cursors.get(each).seek(key)) {
                heap[size++] = each;
            }
        }
        for (int place = size / 2 - 1; place >= 0; place--) {
            siftDown(place);
        }
        return size > 0;
    }

    /** Only from an entry. */
    boolean next() {
        // Older entries of the same key are the children of the root, or become them.
        for (int child = 1; child <= 2; child++) {
            while (child < size && entries[heap[child]].compareKey(entry()) == 0) {
                advance(child);
            }
        }
        advance(0);
        return size > 0;
    }

    private void advance(int place) {
        if (!cursors.get(heap[place]).next()) {
            heap[place] = heap[--size];
        }
        siftDown(place);
    }

    private void siftDown(int from) {
        int moving = heap[from];
        int place = from;
        for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
            int least = child + 1 < size && precedes(heap[child + 1], heap[child]) ? child + 1 : child;
            if (!precedes(heap[least], moving)) {
                break;
            }
            heap[place] = heap[least];
            place = least;
        }
        heap[place] = moving;
    }

    private boolean precedes(int one, int other) {
        int order = entries[one].compareKey(entries[other]);
        return order < 0 || (order == 0 && one > other);
    }
}
