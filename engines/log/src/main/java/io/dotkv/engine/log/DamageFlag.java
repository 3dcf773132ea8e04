package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An empty file that tells the next start that a live record was unreadable. Any thread. */
final class DamageFlag {
    private static final Logger LOG = LoggerFactory.getLogger(DamageFlag.class);
    private static final String NAME = "damaged";

    private final Disk disk;
    private volatile boolean isSet;
    private volatile boolean isClosed;

    DamageFlag(Disk disk) throws IOException {
        this.disk = disk;
        this.isSet = disk.list().contains(NAME);
    }

    boolean isSet() {
        return isSet;
    }

    /** From now on a read may fail because the files are closed. */
    void close() {
        isClosed = true;
    }

    /** Sets the flag; returns what to tell the reader. */
    EngineException found(Location location) {
        if (isClosed) {
            return new EngineException("the engine in " + disk + " is closed");
        }
        String what = "the record at byte " + location.offset() + " of " + Segment.name(location.segment()) + " in "
                + disk + " is unreadable";
        if (!isSet) {
            set(what);
        }
        return new DamagedDataException(what, new IOException(what));
    }

    private synchronized void set(String why) {
        if (isSet) {
            return;
        }
        isSet = true;
        LOG.error(
                "Some data files are corrupt: {}. Readable data is still served. Restart the node at a convenient "
                        + "time: it then checks its files and fetches the missing data from other nodes.",
                why);
        try {
            disk.open(NAME).close();
            disk.sync();
        } catch (IOException e) {
            LOG.error("{} cannot be written, so the next start may not know about the corruption.", disk, e);
        }
    }

    void clear() throws IOException {
        if (isSet) {
            disk.delete(NAME);
            disk.sync();
            isSet = false;
        }
    }
}
