package io.dotkv.wire;

import io.grpc.Context;

/** The maximum age of a message of a stream, set by a server that was suspended. */
public final class PossibleAge {
    /** In nanoseconds; absent for a message that has just been sent. */
    public static final Context.Key<Long> NANOS = Context.key("dotkv-possible-age");

    private PossibleAge() {}

    public static long nanos() {
        Long age = NANOS.get();
        return age == null ? 0 : age;
    }
}
