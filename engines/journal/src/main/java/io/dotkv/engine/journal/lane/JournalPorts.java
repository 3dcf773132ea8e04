package io.dotkv.engine.journal.lane;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;

/**
 * What a journaled engine needs from outside.
 *
 * @param disk the engine's place; the journal is in its folder {@code journal}
 * @param background runs checkpoints. A writer that finds no room runs the one that is due itself
 * @param clock only for statistics
 * @param random which no client can guess
 */
public record JournalPorts(Disk disk, Scheduler background, Clock clock, RandomSource random) {}
