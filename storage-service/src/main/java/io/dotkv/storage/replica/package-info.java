/**
 * The replica of one partition: what it keeps, how it changes, how it becomes equal to others. No threads, no clocks,
 * no files; an engine is passed in. The types in reading order:
 *
 * <ol>
 * <li>{@link io.dotkv.storage.replica.ReplicaStart} opens a {@link io.dotkv.storage.replica.Replica}, which flushes
 *   what is staged into a batch, and is read. {@link io.dotkv.storage.replica.LocalWrites} gives dots to the writes of
 *   own clients, {@link io.dotkv.storage.replica.ReplicatedWrites} stages what other replicas send, and
 *   {@link io.dotkv.storage.replica.ReplicaMaintenance} what is done now and then: {@code ActorRetirement} follows the
 *   agreement about retired actors, {@code DuplicateWrites} settles retried writes. All of them change rows and clock
 *   through {@code RowWriter}.
 * <li>{@code Staging} is what waits for the batch, {@code EventLog} the clock with its log and checkpoints,
 * {@code ReadView} what readers see, {@code ResidualSweep} the clean-up.
 * <li>{@link io.dotkv.storage.replica.PullAnswer} sends what another replica misses; {@code PullTaker} takes it,
 * {@code FullAnswers} knows how far, and {@code CatchUp} gives a vote back.
 * <li>{@link io.dotkv.storage.replica.Quarantine} remembers damaged rows,
 * {@link io.dotkv.storage.replica.store.RangeDigests} makes digests.
 * <li>{@code EngineKeys} is the format on disk, {@code PartitionStore} reads and writes it,
 * {@link io.dotkv.storage.replica.store.RowFinder} walks the rows of a scan,
 * {@link io.dotkv.storage.replica.store.StorageRecord} marks the whole. A row that cannot be read is a
 * {@link io.dotkv.storage.replica.store.DamagedRowException}, never an absent one.
 * </ol>
 */
@NullMarked
package io.dotkv.storage.replica;

import org.jspecify.annotations.NullMarked;
