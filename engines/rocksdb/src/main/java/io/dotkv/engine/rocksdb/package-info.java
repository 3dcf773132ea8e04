/**
 * The engine on disk: {@link io.dotkv.engine.rocksdb.RocksEngine}, which {@link io.dotkv.engine.rocksdb.RocksProvider}
 * opens behind a row cache, event files and journals. {@code SortedWrite} ingests their checkpoints.
 * {@code RocksResources} turns the settings into RocksDB's options, {@code RocksFailures} its errors into the engine's,
 * and {@code DamageMark} remembers that a part cannot be read, and {@code RocksRebuild} then copies the rest at the
 * next start. {@code CompactionWorker} removes deleted data. {@code NativeUse} sees to it that nobody calls into memory
 * that was freed.
 */
@NullMarked
package io.dotkv.engine.rocksdb;

import org.jspecify.annotations.NullMarked;
