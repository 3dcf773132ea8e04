package io.dotkv.cli.shell;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.IntSupplier;

/**
 * One command on a thread of its own, which Ctrl-C stops: its {@link Interruption}s show what it has done, and then the
 * thread is interrupted. Threading: {@link #interrupt} from any thread.
 */
final class Foreground {
    private static final int PRESSES_TO_GIVE_UP = 3;

    /** The exit code of the command, or nothing for Ctrl-C. */
    private final BlockingQueue<OptionalInt> events = new LinkedBlockingQueue<>();

    private final List<Interruption> interruptions = new CopyOnWriteArrayList<>();
    private final Console console;

    Foreground(Console console) {
        this.console = console;
    }

    void interrupt() {
        events.add(OptionalInt.empty());
    }

    /** The exit code; nothing if the person has given up on a command that does not stop. */
    OptionalInt run(IntSupplier command) throws InterruptedException {
        Thread thread = Thread.ofPlatform().name("command").daemon().start(() -> {
            int exitCode = ExitCode.INTERNAL;
            try {
                exitCode = ScopedValue.where(Interruption.LISTENER, interruptions::add)
                        .call(command::getAsInt);
            } finally {
                events.add(OptionalInt.of(exitCode));
            }
        });
        for (int presses = 0; presses < PRESSES_TO_GIVE_UP; presses++) {
            if (presses == PRESSES_TO_GIVE_UP - 1) {
                console.err().println("dotkv: the command is still stopping. Another Ctrl-C ends the shell.");
            }
            OptionalInt exitCode = events.take();
            if (exitCode.isPresent()) {
                return presses == 0 ? exitCode : OptionalInt.of(ExitCode.INTERRUPTED);
            }
            console.err().println();
            interruptions.forEach(Interruption::show);
            thread.interrupt();
        }
        return OptionalInt.empty();
    }
}
