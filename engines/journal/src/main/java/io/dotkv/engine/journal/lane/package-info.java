/**
 * An engine whose only synced write is that of a journal.
 *
 * <p>{@link io.dotkv.engine.journal.lane.JournaledEngine} gives each batch to the {@code Lane} of its partitions, which
 * appends it to its journal and adds it to its open memtable. A full memtable is sealed, and {@code Checkpoints} hands
 * it to the engine behind as one sorted batch, with the position in the journal. Readers lay the memtables over the
 * engine behind; a {@code PinnedView} holds one state of both. {@code LaneRecovery} replays the journals at the start.
 */
@NullMarked
package io.dotkv.engine.journal.lane;

import org.jspecify.annotations.NullMarked;
