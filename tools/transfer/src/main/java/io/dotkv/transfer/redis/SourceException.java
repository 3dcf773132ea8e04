package io.dotkv.transfer.redis;

/** The source cannot be reached, or refuses the import as a whole. */
public final class SourceException extends RuntimeException {

    private final int exitCode;

    public SourceException(int exitCode, String sentence) {
        super(sentence, null, false, false);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }
}
