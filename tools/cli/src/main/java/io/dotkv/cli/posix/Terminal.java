package io.dotkv.cli.posix;

import io.dotkv.cli.api.process.Signal;
import io.dotkv.cli.api.process.Signals;
import java.lang.foreign.Arena;

/** The controlling terminal of this process, if it has one. Only its foreground group may read it. One thread. */
final class Terminal implements AutoCloseable {
    private static final int O_RDWR = 2;

    private final int file;
    private final Signals signals = new Signals();
    private int borrower;

    Terminal() {
        try (Arena arena = Arena.ofConfined()) {
            file = LibC.call("open", arena.allocateFrom("/dev/tty"), O_RDWR);
        }
        if (file >= 0) {
            // These would suspend this process while it is in the background.
            signals.ignore(Signal.TTIN);
            signals.ignore(Signal.TTOU);
        }
    }

    /** Puts a group into the foreground, if this process is there; whether it did. */
    boolean lendTo(int group) {
        if (file < 0 || LibC.call("tcgetpgrp", file) != LibC.call("getpgrp")) {
            return false;
        }
        borrower = group;
        return LibC.call("tcsetpgrp", file, group) == 0;
    }

    /** Takes the foreground back. */
    @Override
    public void close() {
        if (file >= 0) {
            if (borrower != 0 && LibC.call("tcgetpgrp", file) == borrower) {
                LibC.call("tcsetpgrp", file, LibC.call("getpgrp"));
            }
            LibC.call("close", file);
        }
        signals.close();
    }
}
