package io.dotkv.engine.memory;

import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * Which record a key has in an epoch. Each key has an id, which the indexes hold, and each id has one word. An
 * overwrite changes only that word.
 *
 * <p>The word is a version that all readers see, or the position of the key's last change in the {@link UndoLog}. A
 * version is the address of a record and whether it is deleted; a deleted key keeps its record until it leaves the
 * indexes, which need its bytes. So a key at rest pays nothing for snapshots. An id that was never used needs no change
 * in the log either, since it is above the limit of all epochs so far.
 *
 * <p>Any thread calls {@link #visible}; all other methods are the writer's.
 */
final class Versions {
    static final int NO_ID = 0;

    /** The hash index needs the ids below this one as marks. */
    private static final int FIRST_ID = 2;

    private static final int PER_PAGE = Pages.BYTES / Long.BYTES;
    private static final int FLAG_BITS = 2;
    private static final long DELETED = 1;
    private static final long IN_LOG = 2;
    private static final long ABSENT = Pages.NONE | DELETED;

    private final Pages pages;
    private final Records records;
    private final UndoLog log;
    private volatile long[] table = new long[1];
    private int idLimit = FIRST_ID;

    /** The word of a free id is a deleted version that has the next free id in place of an address. */
    private int firstFree = NO_ID;

    Versions(Pages pages, Records records, UndoLog log) {
        this.pages = pages;
        this.records = records;
        this.log = log;
    }

    /** The record that the readers of an epoch see, or {@link Pages#NONE}. */
    long visible(int id, Epoch epoch) {
        if (id >= epoch.idLimit) {
            return Pages.NONE;
        }
        long version = word(id);
        if ((version & IN_LOG) != 0) {
            version = versionAt(version >>> FLAG_BITS, epoch.position);
        }
        return (version & DELETED) == 0 ? version >>> FLAG_BITS : Pages.NONE;
    }

    private long versionAt(long lastChange, long position) {
        if (lastChange < position) {
            return log.after(lastChange);
        }
        long change = lastChange;
        for (long earlier = log.earlier(change); earlier >= position; earlier = log.earlier(change)) {
            change = earlier;
        }
        return log.before(change);
    }

    /** The last record of a key that is in the indexes, deleted or not. */
    long last(int id) {
        return newest(word(id)) >>> FLAG_BITS;
    }

    private long newest(long word) {
        return (word & IN_LOG) == 0 ? word : log.after(word >>> FLAG_BITS);
    }

    int idLimit() {
        return idLimit;
    }

    long position() {
        return log.end();
    }

    boolean hasFreeId() {
        return firstFree != NO_ID || idLimit < Integer.MAX_VALUE;
    }

    /** Adds a key that has no id, and returns the one that it gets. */
    int add(byte[] key, byte[] value) {
        int id = firstFree;
        if (id != NO_ID) {
            firstFree = (int) (word(id) >>> FLAG_BITS);
            change(id, ABSENT, records.add(id, key, value) << FLAG_BITS);
            return id;
        }
        id = idLimit;
        if (id == FIRST_ID || id % PER_PAGE == 0) {
            long[] addresses = id / PER_PAGE < table.length ? table : Arrays.copyOf(table, 2 * table.length);
            addresses[id / PER_PAGE] = pages.allocate();
            table = addresses;
        }
        setWord(id, records.add(id, key, value) << FLAG_BITS);
        return idLimit++;
    }

    void overwrite(int id, byte[] key, byte[] value) {
        change(id, word(id), records.add(id, key, value) << FLAG_BITS);
    }

    void delete(int id) {
        long word = word(id);
        if ((newest(word) & DELETED) == 0) {
            change(id, word, newest(word) | DELETED);
        }
    }

    private void change(int id, long word, long after) {
        long earlier = (word & IN_LOG) == 0 ? UndoLog.NO_CHANGE : word >>> FLAG_BITS;
        setWord(id, inLog(log.append(id, newest(word), after, earlier)));
    }

    /**
     * Frees what the changes before a position replaced, which all readers see by now.
     *
     * @param unindex takes a key that is gone, and its id, out of the indexes
     */
    void trim(long position, ObjIntConsumer<byte[]> unindex) {
        for (; log.start() < position; log.trimFirst()) {
            long change = log.start();
            int id = log.id(change);
            if (id != NO_ID) {
                long after = log.after(change);
                freeUnlessSame(log.before(change), after);
                if (word(id) == inLog(change)) {
                    settle(id, after, unindex);
                }
            }
        }
    }

    /** Whether the changes before a position are trimmed. */
    boolean isTrimmed(long position) {
        return log.start() >= position;
    }

    /** Takes back all changes since an epoch, none of which was published. */
    void undo(Epoch epoch, ObjIntConsumer<byte[]> unindex) {
        for (long change = log.end() - 1; change >= epoch.position; change--) {
            int id = log.id(change);
            long before = log.before(change);
            long after = log.after(change);
            if (before == ABSENT) {
                settle(id, after | DELETED, unindex);
            } else if (log.earlier(change) >= log.start()) {
                setWord(id, inLog(log.earlier(change)));
                freeUnlessSame(after, before);
            } else {
                settle(id, before, unindex);
                freeUnlessSame(after, before);
            }
            log.cancel(change);
        }
        for (int id = Math.max(epoch.idLimit, FIRST_ID); id < idLimit; id++) {
            settle(id, word(id) | DELETED, unindex);
        }
    }

    /** Makes a version the one that all readers see. */
    private void settle(int id, long version, ObjIntConsumer<byte[]> unindex) {
        setWord(id, version);
        if ((version & DELETED) != 0) {
            unindex.accept(records.key(version >>> FLAG_BITS), id);
            records.free(version >>> FLAG_BITS);
            setWord(id, (long) firstFree << FLAG_BITS | DELETED);
            firstFree = id;
        }
    }

    private void freeUnlessSame(long version, long kept) {
        if (version != ABSENT && version >>> FLAG_BITS != kept >>> FLAG_BITS) {
            records.free(version >>> FLAG_BITS);
        }
    }

    private static long inLog(long position) {
        return position << FLAG_BITS | IN_LOG;
    }

    private long word(int id) {
        return Pages.acquire(pages.at(table[id / PER_PAGE]), (long) (id % PER_PAGE) * Long.BYTES);
    }

    private void setWord(int id, long word) {
        Pages.publish(pages.at(table[id / PER_PAGE]), (long) (id % PER_PAGE) * Long.BYTES, word);
    }
}
