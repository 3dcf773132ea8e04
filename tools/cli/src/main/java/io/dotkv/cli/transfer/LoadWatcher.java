package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;

/** Receives the progress of a load. Calls come from several threads, one at a time. */
public interface LoadWatcher {
    /** A line was not loaded, and will not be. */
    void failed(long lineNumber, ByteString line, String why);

    /** A line is loaded, but may not mean what it is taken for. */
    void warn(String sentence);

    /** So many entries are loaded, and so many bytes of the input are read. Called often. */
    void progress(long loaded, long readBytes);
}
