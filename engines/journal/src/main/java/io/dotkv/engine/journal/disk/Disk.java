package io.dotkv.engine.journal.disk;

import java.io.IOException;
import java.util.List;

/**
 * A folder of files. A port, so that the simulator runs the engines on a disk that tears, reorders and loses blocks.
 *
 * <p>That a file was made, renamed or deleted survives the loss of power only after {@link #sync}. Any thread.
 */
public interface Disk {
    /** What a disk writes as a whole or, when the power fails, in part. */
    int BLOCK_BYTES = 4096;

    /** The names of its files, in order; not those of folders. */
    List<String> list() throws IOException;

    /** Opens a file, which is made when it is missing. */
    DiskFile open(String name) throws IOException;

    /** Takes the place of a file that has the new name, in one step. */
    void rename(String from, String to) throws IOException;

    /** Whoever has the file open can go on reading it. Does nothing when it is missing. */
    void delete(String name) throws IOException;

    /** Makes the names of its files and folders durable. */
    void sync() throws IOException;

    /** A folder within, which is made, durably, when it is missing. */
    Disk folder(String name) throws IOException;

    long freeBytes();

    /** Where it is, for people. */
    @Override
    String toString();
}
