package io.dotkv.transfer.redis;

import io.dotkv.cli.api.ExitCode;

/** The source cannot be reached, or refuses the import as a whole. */
public final class SourceException extends RuntimeException {

    private final int exitCode;

    public SourceException(int exitCode, String sentence) {
        super(sentence, null, false, false);
        this.exitCode = exitCode;
    }

    /** For a thread that was interrupted. It stays so. */
    static SourceException interrupted() {
        Thread.currentThread().interrupt();
        return new SourceException(ExitCode.INTERRUPTED, "interrupted");
    }

    public int exitCode() {
        return exitCode;
    }
}
