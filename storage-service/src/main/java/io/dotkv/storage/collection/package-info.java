/**
 * Strings and collections at one replica. {@link io.dotkv.storage.collection.CommandRunner} shows a command its {@link
 * io.dotkv.storage.collection.StoredKey}, and turns its edit into a {@link io.dotkv.storage.collection.KeyWrite}, which
 * changes the row of the key and the rows of its elements. {@link io.dotkv.storage.collection.ElementIndexes} follows
 * all changes of such rows, from whatever source, with sizes and orders. {@link
 * io.dotkv.storage.collection.CollectionSweep} frees the rows of deleted collections.
 *
 * <p>Only the shard's thread, where nothing else is said.
 */
@NullMarked
package io.dotkv.storage.collection;

import org.jspecify.annotations.NullMarked;
