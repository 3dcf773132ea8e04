package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.EngineException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Converts RocksDB exceptions to those of the engine, and distinguishes damage from failure. */
final class RocksFailures {
    /**
     * RocksDB has one code for all errors of the system, and names the call in words. The words for the error itself
     * depend on the locale and on the file system: EIO, EBADMSG, EUCLEAN and others report unreadable data.
     * A missing table file fails the opening, but a missing blob file only the reads of its values.
     */
    private static final Pattern FAILED_READ =
            Pattern.compile("While (pread|reading|prefetching) |\\.blob: No such file");

    private RocksFailures() {}

    /** Whether stored data has a wrong checksum, or the system cannot read it. */
    static boolean isDamage(RocksDBException e) {
        return codeOf(e) == Status.Code.Corruption
                || (codeOf(e) == Status.Code.IOError
                        && FAILED_READ.matcher(String.valueOf(e.getMessage())).find());
    }

    /** Whether a compaction did not begin, because its files are busy or gone, or for lack of room. */
    static boolean isPostponed(RocksDBException e) {
        Status.Code code = codeOf(e);
        // Java has no name for the code "compaction too large".
        return code == Status.Code.Aborted || code == Status.Code.InvalidArgument || code == Status.Code.Undefined;
    }

    static Status.@Nullable Code codeOf(RocksDBException e) {
        Status status = e.getStatus();
        return status == null ? null : status.getCode();
    }

    static EngineException of(String what, RocksDBException e) {
        String sentence = what + ": " + e.getMessage();
        return isDamage(e) ? new DamagedDataException(sentence, e) : new EngineException(sentence, e);
    }

    static EngineException ofOpening(Path directory, Exception e) {
        String what = "cannot open the data in " + directory;
        String why = String.valueOf(e.getMessage()).replaceAll("[. ]+$", "");
        if (e instanceof RocksDBException rocks && isDamage(rocks)) {
            return new DamagedDataException(
                    what + ", its files are damaged: " + why
                            + ". Move that folder away; the node then fills an empty one from its peers",
                    e);
        }
        return new EngineException(
                isLocked(why, directory)
                        ? what + ", another process uses it: " + why + ". Stop that process or choose another folder"
                        : what + ": " + why,
                e);
    }

    /** RocksDB has no code for a lock that is held; it says so in words, among which is also the path. */
    private static boolean isLocked(String why, Path directory) {
        String withoutPath = why.replace(directory.toString(), "");
        return withoutPath.contains("lock hold by current process")
                || (withoutPath.contains("While lock file") && withoutPath.contains("temporarily unavailable"));
    }
}
