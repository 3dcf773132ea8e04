package io.dotkv.redis.script;

import java.util.concurrent.TimeUnit;

/**
 * What the scripts of a node may take.
 *
 * @param memoryBytes of all running scripts together, with their garbage. One may take half
 * @param computingNanos the CPU time of one script, without that of its commands
 * @param totalNanos the elapsed time of one script. Its longest command is left out, which may work in many steps
 */
public record ScriptLimits(long memoryBytes, long computingNanos, long totalNanos) {

    static final int MAX_SOURCE_BYTES = 256 << 10;

    /** Of the words of a call and of a result, as {@link Reply#weightBytes} counts. */
    static final long MAX_VALUE_BYTES = 24L << 20;

    /** Of the tables in a result. */
    static final int MAX_DEPTH = 64;

    /** With the usual times. */
    public static ScriptLimits of(long memoryBytes) {
        return new ScriptLimits(memoryBytes, TimeUnit.SECONDS.toNanos(5), TimeUnit.SECONDS.toNanos(30));
    }

    /** Of the {@link SandboxPool}, in addition to {@link #memoryBytes}. */
    long poolBytes() {
        return memoryBytes / 4;
    }

    long memoryOfOneBytes() {
        return memoryBytes / 2;
    }
}
