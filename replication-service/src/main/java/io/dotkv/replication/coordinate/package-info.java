/**
 * Reads, writes and scans, each with a pure coordination that maps events to effects, and a shell that carries them
 * out: {@link io.dotkv.replication.coordinate.WriteCoordination} and
 * {@link io.dotkv.replication.coordinate.PendingWrite}, and the same for reads and scans. The delta of every write,
 * also that of a command, reaches its level through a {@link io.dotkv.replication.coordinate.DeltaSpread}.
 */
@NullMarked
package io.dotkv.replication.coordinate;

import org.jspecify.annotations.NullMarked;
