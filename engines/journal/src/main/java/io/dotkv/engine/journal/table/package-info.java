/**
 * The memtable: what was written since the last checkpoint, off the heap.
 *
 * <p>A batch is encoded once, as an {@link io.dotkv.engine.journal.table.EncodedBatch}, for the journal and for the
 * {@link io.dotkv.engine.journal.table.Memtable}. That appends its entries to pages of a
 * {@link io.dotkv.engine.journal.table.PagePool} and finds them by a hash index. Writers never sort: a cursor orders
 * the keys that are new in its range, and lays them over the cursor of what is older.
 */
@NullMarked
package io.dotkv.engine.journal.table;

import org.jspecify.annotations.NullMarked;
