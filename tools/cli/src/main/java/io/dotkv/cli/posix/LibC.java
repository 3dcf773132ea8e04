package io.dotkv.cli.posix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Calls functions of the C library that take integers and pointers, and return an integer. Any thread. */
@SuppressWarnings("restricted")
final class LibC {
    private static final int F_SETFD = 2;
    private static final int FD_CLOEXEC = 1;
    private static final Map<String, MethodHandle> FUNCTIONS = new ConcurrentHashMap<>();

    private LibC() {}

    /** Each argument is an {@link Integer} or a {@link MemorySegment}, in every call of one function the same. */
    static int call(String function, Object... arguments) {
        return invoke(FUNCTIONS.computeIfAbsent(function, _ -> link(function, arguments)), arguments);
    }

    /** Keeps an open file from the programs that this process starts. */
    static void closeOnExec(int descriptor) {
        Object[] arguments = {descriptor, F_SETFD, FD_CLOEXEC};
        MethodHandle fcntl =
                FUNCTIONS.computeIfAbsent("fcntl", name -> link(name, arguments, Linker.Option.firstVariadicArg(2)));
        var _ = invoke(fcntl, arguments);
    }

    static MemorySegment address(String function) {
        return Linker.nativeLinker().defaultLookup().findOrThrow(function);
    }

    private static MethodHandle link(String function, Object[] arguments, Linker.Option... options) {
        MemoryLayout[] layouts = Stream.of(arguments)
                .map(argument -> argument instanceof MemorySegment ? ADDRESS : JAVA_INT)
                .toArray(MemoryLayout[]::new);
        return Linker.nativeLinker()
                .downcallHandle(address(function), FunctionDescriptor.of(JAVA_INT, layouts), options);
    }

    private static int invoke(MethodHandle function, Object[] arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("a call of the C library failed", e);
        }
    }
}
