/**
 * The run of a program in an available database, as a state machine without threads, calls or clocks. The program asks
 * for one {@link io.dotkv.redis.program.ProgramStep} after the other, and {@link io.dotkv.redis.program.ProgramRun}
 * answers each event with {@link io.dotkv.redis.program.ProgramEffect effects}. {@code LatchedRun} carries those
 * effects out.
 *
 * <p>A run may first wait for its {@link CommonLatch}. It then acquires its {@link HeldLatches}, which look for
 * deadlocks with a {@link DeadlockProbe}. The commands of a script leave {@link UncommittedChanges} and
 * {@link PostponedRemovals}. The latter are removals of elements, as by {@code LPOP}, that are carried out last, so
 * that a fault cannot lose an element that the script moves. The run commits both at its end. Only then are its
 * {@link io.dotkv.redis.program.Announcement announcements} sent: the notices of its changes, and the messages that it
 * has published.
 *
 * <p>All times in nanoseconds count from the beginning of the run. Times in milliseconds are wall times.
 */
@NullMarked
package io.dotkv.redis.program;

import org.jspecify.annotations.NullMarked;
