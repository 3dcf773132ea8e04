package io.dotkv.cli.posix;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.dotkv.cli.api.process.Signal;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * A shell that ends a process group if this process dies, also by SIGKILL. It reads a pipe that only this process can
 * write, so the end of its input is the end of this process. It has a group of its own, which signals to this
 * process's group do not reach. One thread.
 */
final class GroupWatchdog implements AutoCloseable {
    private static final String SCRIPT = """
            exec >/dev/null 2>&1
            trap '' HUP INT TERM
            read -r _
            read -r group || exit
            read -r _
            kill -s TERM -- "-$group" || exit
            kill -s CONT -- "-$group"
            sleep "$1"
            kill -s KILL -- "-$group"
            """;

    private final int pid;
    private final int reading;
    private final int writing;

    /** @param grace the time between SIGTERM and SIGKILL */
    GroupWatchdog(Duration grace) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pipe = arena.allocate(JAVA_INT, 2);
            if (LibC.call("pipe", pipe) != 0) {
                throw new IllegalStateException("no pipe could be opened");
            }
            reading = pipe.getAtIndex(JAVA_INT, 0);
            writing = pipe.getAtIndex(JAVA_INT, 1);
            LibC.closeOnExec(writing);
            pid = Spawn.leader(
                    List.of(Spawn.SHELL, "-c", SCRIPT, "dotkv-watchdog", Double.toString(grace.toMillis() / 1000.0)),
                    List.of(Inheritance.bytes(
                            "PATH=/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "/bin"))),
                    OptionalInt.of(reading));
        } catch (NotStarted e) {
            throw new IllegalStateException("the watchdog of the command did not start", e);
        }
        // The first write takes long, and a command that starts is unguarded until its group is written.
        tell("");
    }

    void watch(int group) {
        tell(Integer.toString(group));
    }

    private void tell(String word) {
        try (Arena arena = Arena.ofConfined()) {
            String line = word + "\n";
            LibC.call("write", writing, arena.allocateFrom(line, StandardCharsets.US_ASCII), size(line.length()));
        }
    }

    /** A {@code size_t} is as wide as a pointer. */
    private static MemorySegment size(int bytes) {
        return MemorySegment.ofAddress(bytes);
    }

    /** Ends the watchdog, and leaves the group alone. */
    @Override
    public void close() {
        LibC.call("kill", pid, Signal.KILL.number());
        LibC.call("waitpid", pid, MemorySegment.NULL, 0);
        LibC.call("close", reading);
        LibC.call("close", writing);
    }
}
