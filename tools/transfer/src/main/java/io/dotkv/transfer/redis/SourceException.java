package io.dotkv.transfer.redis;

/** The source cannot be reached, or refuses the import as a whole. */
final class SourceException extends RuntimeException {

    private final int exitCode;

    SourceException(int exitCode, String sentence) {
        super(sentence, null, false, false);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
