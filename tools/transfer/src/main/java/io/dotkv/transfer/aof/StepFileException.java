package io.dotkv.transfer.aof;

import io.dotkv.cli.api.FileErrors;
import java.io.IOException;
import java.nio.file.Path;

/** A temporary file of a replay has failed, as on a full disk. The message says what to do. */
public final class StepFileException extends RuntimeException {

    StepFileException(Path folder, IOException failure) {
        super(
                "the log needs temporary files, which cannot be kept in " + folder + ": " + failure.getMessage()
                        + FileErrors.behind(failure)
                        + ". Make room there, or name another folder with DOTKV_JAVA_OPTS=-Djava.io.tmpdir=FOLDER",
                failure);
    }
}
