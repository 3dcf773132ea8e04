/**
 * Rows off the heap, in front of an engine on disk. {@link io.dotkv.engine.journal.cache.RowCache} decides what may be
 * kept and shown, and {@code RowRing} keeps it.
 */
@NullMarked
package io.dotkv.engine.journal.cache;

import org.jspecify.annotations.NullMarked;
