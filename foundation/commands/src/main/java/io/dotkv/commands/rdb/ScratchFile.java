package io.dotkv.commands.rdb;

import java.io.UncheckedIOException;

/** A temporary file that only grows. Its methods throw {@link UncheckedIOException}. One thread. */
public interface ScratchFile extends AutoCloseable {
    /** Returns the offset of the bytes. */
    long append(byte[] bytes);

    byte[] read(long offset, int length);

    /** Deletes the file. */
    @Override
    void close();
}
