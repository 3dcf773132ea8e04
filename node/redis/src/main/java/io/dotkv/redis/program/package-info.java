/**
 * The run of a program in an available database, as a state machine without threads, calls or clocks. The program asks
 * for one {@link io.dotkv.redis.program.ProgramStep} after the other, and {@link io.dotkv.redis.program.ProgramRun}
 * answers each event with {@link io.dotkv.redis.program.ProgramEffect effects}. {@code LatchedRun} carries those
 * effects out.
 *
 * <p>A run may first wait for its {@link CommonLatch}. It then acquires its {@link HeldLatches}, which look for
 * deadlocks with a {@link DeadlockProbe}. The commands of a script leave {@link UncommittedChanges} and
 * {@link PostponedRemovals}, which the run commits at its end. Only then do listeners and subscribers get the run's
 * {@link io.dotkv.redis.program.Announcement announcements}.
 *
 * <p>All times in nanoseconds count from the beginning of the run. Times in milliseconds are wall times.
 */
@NullMarked
package io.dotkv.redis.program;

import org.jspecify.annotations.NullMarked;
