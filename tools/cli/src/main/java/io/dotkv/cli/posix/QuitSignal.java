package io.dotkv.cli.posix;

import io.dotkv.cli.api.process.Signal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Notes SIGQUIT until it is closed. Java keeps this signal for its thread dump, and no Java code can run in a handler.
 * So the handler is the C function {@code umask}: it is safe there, and stores its argument, the number of the signal,
 * where it can be fetched atomically. Start no process and create no file meanwhile. One thread.
 */
public final class QuitSignal implements AutoCloseable {
    /** More than any C library needs for a {@code struct sigaction}. */
    private static final int ACTION_BYTES = 1024;

    private static final int MASK_BITS = 0x1FF;

    /** Leaves new files to their owner. */
    private static final int NO_SIGNAL = 0x3F;

    private final int number = Signal.QUIT.number();
    private final MemorySegment actionBefore = Arena.ofAuto().allocate(ACTION_BYTES, Long.BYTES);
    private final int maskBefore = swapMask(NO_SIGNAL);

    public QuitSignal() {
        LibC.call("sigaction", number, MemorySegment.NULL, actionBefore);
        LibC.call("signal", number, LibC.address("umask"));
    }

    /** Whether the signal has come since this was last asked. */
    public boolean hasCome() {
        return swapMask(NO_SIGNAL) == number;
    }

    private static int swapMask(int mask) {
        return LibC.call("umask", mask) & MASK_BITS;
    }

    @Override
    public void close() {
        LibC.call("sigaction", number, actionBefore, MemorySegment.NULL);
        swapMask(maskBefore);
    }
}
