package io.dotkv.cli.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Starts programs, each as the leader of a new process group. */
final class Spawn {
    /** The container image has bash only. */
    static final String SHELL = Files.isExecutable(Path.of("/bin/sh")) ? "/bin/sh" : "/bin/bash";

    /** POSIX_SPAWN_SETPGROUP and POSIX_SPAWN_SETSIGMASK, on Linux and macOS. */
    private static final int NEW_GROUP_AND_MASK = 0x02 | 0x08;

    /** More than any C library needs for one of its opaque types. */
    private static final int OPAQUE_BYTES = 1024;

    private Spawn() {}

    /**
     * Starts a command, which is searched on the PATH, and returns its process id.
     *
     * @param environment with one character for each byte
     * @param input an open file to be its standard input, in place of that of this process
     */
    static int leader(List<String> command, List<String> environment, OptionalInt input) throws NotStarted {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment attributes = arena.allocate(OPAQUE_BYTES, Long.BYTES);
            MemorySegment actions = arena.allocate(OPAQUE_BYTES, Long.BYTES);
            MemorySegment noSignals = arena.allocate(OPAQUE_BYTES, Long.BYTES);
            MemorySegment pid = arena.allocate(JAVA_INT);
            LibC.call("posix_spawnattr_init", attributes);
            LibC.call("posix_spawnattr_setflags", attributes, NEW_GROUP_AND_MASK);
            LibC.call("posix_spawnattr_setsigmask", attributes, noSignals);
            LibC.call("posix_spawn_file_actions_init", actions);
            input.ifPresent(file -> LibC.call("posix_spawn_file_actions_adddup2", actions, file, 0));
            MemorySegment argv =
                    strings(arena, command.stream().map(Inheritance::bytes).toList());
            Inheritance.withholdOwnFiles();
            int errno = LibC.call(
                    "posix_spawnp", pid, argv.get(ADDRESS, 0), actions, attributes, argv, strings(arena, environment));
            LibC.call("posix_spawn_file_actions_destroy", actions);
            LibC.call("posix_spawnattr_destroy", attributes);
            if (errno != 0) {
                throw new NotStarted(command.getFirst(), errno);
            }
            return pid.get(JAVA_INT, 0);
        }
    }

    /** The same as {@code execvp} does it: a script without a {@code #!} line is run by the shell. */
    static int command(List<String> command, List<String> environment) throws NotStarted {
        try {
            return leader(command, environment, OptionalInt.empty());
        } catch (NotStarted refused) {
            if (!refused.isPlainScript()) {
                throw refused;
            }
            List<String> byShell = Stream.concat(Stream.of(SHELL, "-c", "exec \"$0\" \"$@\""), command.stream())
                    .toList();
            return leader(byShell, environment, OptionalInt.empty());
        }
    }

    private static MemorySegment strings(Arena arena, List<String> strings) {
        MemorySegment pointers = arena.allocate(ADDRESS, strings.size() + 1L);
        for (int index = 0; index < strings.size(); index++) {
            pointers.setAtIndex(ADDRESS, index, arena.allocateFrom(strings.get(index), ISO_8859_1));
        }
        return pointers;
    }
}
