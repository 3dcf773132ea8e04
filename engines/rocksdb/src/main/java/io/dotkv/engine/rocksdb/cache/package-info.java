/**
 * Rows off the heap, in front of RocksDB. {@link io.dotkv.engine.rocksdb.cache.RowCache} decides what may be kept and
 * shown, and {@code RowRing} keeps it.
 */
@NullMarked
package io.dotkv.engine.rocksdb.cache;

import org.jspecify.annotations.NullMarked;
