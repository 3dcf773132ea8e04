/**
 * An engine whose only synced write is that of its journal.
 *
 * <p>{@link io.dotkv.engine.journal.lane.JournaledEngine} gives each batch to {@code Lanes}, which appends it to the
 * journal in a {@code GroupCommit}, and adds it to the open {@code Memtables} of the lanes of its partitions. Full
 * memtables are sealed, and {@code Checkpoints} hands them to the engine behind as one sorted batch, with the position
 * in the journal. Readers lay the memtables over the engine behind; a {@code PinnedView} holds one state of both.
 * {@code LaneRecovery} replays the journal at the start.
 */
@NullMarked
package io.dotkv.engine.journal.lane;

import org.jspecify.annotations.NullMarked;
