package io.dotkv.storage.replica.write;

import io.dotkv.kernel.Key;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Counts the changes of the rows of a replica, and remembers the keys of the last few. A change is added before the
 * engine has it. Any thread.
 */
public final class ChangedKeys {
    private static final int KEPT = 8;

    private final Key[] newest = new Key[KEPT];
    private long count;

    synchronized void add(Key key) {
        newest[(int) (count++ % KEPT)] = key;
    }

    /** The number of changes since the replica was opened. */
    public synchronized long count() {
        return count;
    }

    /** The keys of the changes after the first so many; empty if some are forgotten. */
    public synchronized Optional<List<Key>> since(long earlier) {
        return count - earlier > KEPT
                ? Optional.empty()
                : Optional.of(LongStream.range(earlier, count)
                        .mapToObj(change -> newest[(int) (change % KEPT)])
                        .toList());
    }
}
