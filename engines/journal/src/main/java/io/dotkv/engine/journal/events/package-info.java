/**
 * Keeps the dot log and the records of request ids out of the engine that has the rows: {@link
 * io.dotkv.engine.journal.events.EventFiles}.
 *
 * <ol>
 *   <li>{@code EventBatch} takes both kinds ({@code EventKind}) out of a batch and hands them to their {@code
 *       EventStore}.
 *   <li>A store writes the entries of a batch as one {@code SortedRun}: an immutable file of {@code RunBlock}s, with a
 *       directory of {@code RunSection}s and a {@code BloomFilter}. Deleted ranges are {@code RangeTombstones}.
 *   <li>A run is deleted when tombstones cover it. {@code RunMerge} joins small runs until they are full.
 *   <li>The {@code EventManifest} names runs and tombstones. It is committed in the engine behind, with the rest of the
 *       batch.
 *   <li>Readers hold an {@code EventVersion}, with a {@code RunSet} of each kind, and walk it with a {@code
 *       MergingCursor}.
 *   <li>At the start {@code EventRecovery} removes what is not committed or damaged, and {@code EventMigration} moves
 *       what the engine behind still has of both kinds.
 * </ol>
 */
@NullMarked
package io.dotkv.engine.journal.events;

import org.jspecify.annotations.NullMarked;
