package io.dotkv.cli.posix;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dotkv.cli.api.process.Signal;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A command and all that it starts, in a process group of their own. The command has the environment and the open files
 * of this program's caller. It gets the terminal when it uses it, and it does not outlive this process. One thread.
 */
public final class ProcessGroup implements AutoCloseable {
    /** WNOHANG and WUNTRACED, on Linux and macOS. */
    private static final int ENDED_OR_STOPPED_NOW = 1 | 2;

    private static final int SIGNAL_BITS = 0x7F;
    private static final int BY_SIGNAL = 128;

    private final int id;
    private final GroupWatchdog watchdog;
    private final Terminal terminal = new Terminal();

    /** Descendants that have made a group of their own, as {@code timeout} and shells with job control do. */
    private final Set<ProcessHandle> outside = new HashSet<>();

    private OptionalInt exitCode = OptionalInt.empty();
    private boolean wantsTerminal;

    private ProcessGroup(int id, GroupWatchdog watchdog) {
        this.id = id;
        this.watchdog = watchdog;
    }

    /**
     * Starts a command.
     *
     * @param variable NAME=VALUE, which is added to its environment
     * @param orphanGrace the time between SIGTERM and SIGKILL if this process dies
     */
    public static ProcessGroup start(List<String> command, String variable, Duration orphanGrace) throws NotStarted {
        GroupWatchdog watchdog = new GroupWatchdog(orphanGrace);
        try {
            int id = Spawn.command(command, Inheritance.environmentWith(variable));
            watchdog.watch(id);
            return new ProcessGroup(id, watchdog);
        } catch (NotStarted e) {
            watchdog.close();
            throw e;
        }
    }

    /**
     * The exit code of the command, as a shell tells it, once it has ended. Call it often: it also continues a command
     * that waits for the terminal or that Ctrl-Z has suspended.
     */
    public OptionalInt poll() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(JAVA_INT);
            if (exitCode.isEmpty() && LibC.call("waitpid", id, status, ENDED_OR_STOPPED_NOW) == id) {
                changed(status.get(JAVA_INT, 0));
            }
        }
        if (wantsTerminal && terminal.lendTo(id)) {
            wantsTerminal = false;
            signalGroup(Signal.CONT);
        }
        return exitCode;
    }

    private void changed(int status) {
        int low = status & SIGNAL_BITS;
        int high = (status >> Byte.SIZE) & 0xFF;
        if (low != SIGNAL_BITS) {
            exitCode = OptionalInt.of(low == 0 ? high : BY_SIGNAL + low);
        } else if (high == Signal.TSTP.number()) {
            signalGroup(Signal.CONT);
        } else {
            wantsTerminal = high == Signal.TTIN.number() || high == Signal.TTOU.number();
        }
    }

    /** Sends a signal to the command alone. */
    public void signalCommand(Signal signal) {
        findOutside();
        if (exitCode.isEmpty()) {
            LibC.call("kill", id, signal.number());
        }
    }

    /** Sends a signal to the group, and to descendants that have left it. */
    public void signalAll(Signal signal) {
        findOutside();
        signalGroup(signal);
        outside.forEach(process -> LibC.call("kill", (int) process.pid(), signal.number()));
    }

    private void signalGroup(Signal signal) {
        LibC.call("kill", -id, signal.number());
    }

    /** They are remembered, because a signal can end the parents through which they are found. */
    private void findOutside() {
        outside.removeIf(process -> !process.isAlive());
        List<ProcessHandle> parents = Stream.concat(members(), outside.stream()).toList();
        parents.stream()
                .filter(process -> process.parent().filter(parents::contains).isEmpty())
                .flatMap(ProcessHandle::descendants)
                .filter(process -> !isMember(process))
                .forEach(outside::add);
    }

    /** Whether the command or anything that it started still runs. */
    public boolean isRunning() {
        return Stream.concat(members(), outside.stream()).anyMatch(process -> process.isAlive() && !isZombie(process));
    }

    private Stream<ProcessHandle> members() {
        return ProcessHandle.allProcesses().filter(this::isMember);
    }

    private boolean isMember(ProcessHandle process) {
        return LibC.call("getpgid", (int) process.pid()) == id;
    }

    /** In many containers nobody collects orphans that have ended. */
    private static boolean isZombie(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
            return stat.startsWith(") Z", stat.lastIndexOf(')'));
        } catch (IOException notShown) {
            return false;
        }
    }

    /** Kills the group unless the command has ended. Otherwise what is left of it goes on. */
    @Override
    public void close() {
        if (exitCode.isEmpty()) {
            signalAll(Signal.KILL);
        }
        terminal.close();
        watchdog.close();
    }
}
