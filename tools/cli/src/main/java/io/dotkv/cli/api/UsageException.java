package io.dotkv.cli.api;

/** The command line asks for something that cannot be done. The message is a sentence for the person who wrote it. */
public final class UsageException extends RuntimeException {
    public UsageException(String sentence) {
        super(sentence);
    }

    /** Throws when something is wrong. */
    public static void refuse(boolean wrong, String sentence) {
        if (wrong) {
            throw new UsageException(sentence);
        }
    }
}
