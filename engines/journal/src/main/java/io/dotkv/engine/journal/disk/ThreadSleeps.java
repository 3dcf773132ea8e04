package io.dotkv.engine.journal.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** Tells a thread that has waited, as for a disk, from one that has only lost its processor. Any thread. */
@SuppressWarnings("restricted")
public final class ThreadSleeps {
    private static final boolean ARE_COUNTED = System.getProperty("os.name", "").equals("Linux");
    private static final int RUSAGE_THREAD = 1;
    private static final int USAGE_FIELDS = 18;
    private static final int VOLUNTARY_SWITCHES = 16;

    private ThreadSleeps() {}

    /** Linked at the first use. */
    private static final class UsageCall {
        static final MethodHandle GET = Linker.nativeLinker()
                .downcallHandle(
                        Linker.nativeLinker().defaultLookup().findOrThrow("getrusage"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS),
                        Linker.Option.critical(true));

        private UsageCall() {}
    }

    /** A number that changes when this thread waits. Where the system does not count that, it changes all the time. */
    public static long count() {
        long[] usage = new long[USAGE_FIELDS];
        try {
            return ARE_COUNTED && (int) UsageCall.GET.invokeExact(RUSAGE_THREAD, MemorySegment.ofArray(usage)) == 0
                    ? usage[VOLUNTARY_SWITCHES]
                    : System.nanoTime();
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call getrusage", e);
        }
    }
}
