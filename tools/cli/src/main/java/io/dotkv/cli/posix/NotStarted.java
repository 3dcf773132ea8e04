package io.dotkv.cli.posix;

/** A program could not be started. */
public final class NotStarted extends Exception {
    // The same numbers on Linux and macOS.
    private static final int ENOENT = 2;
    private static final int ENOEXEC = 8;
    private static final int EACCES = 13;

    private final int errno;

    NotStarted(String program, int errno) {
        super(program
                + switch (errno) {
                    case ENOENT -> ": command not found";
                    case EACCES -> ": permission denied";
                    default -> ": cannot be run (errno " + errno + ")";
                });
        this.errno = errno;
    }

    public boolean isNotFound() {
        return errno == ENOENT;
    }

    /** Whether the file may be executed, but is no binary and names no interpreter. */
    boolean isPlainScript() {
        return errno == ENOEXEC;
    }
}
