/**
 * The storage engine in memory, off the heap. {@link io.dotkv.engine.memory.MemoryProvider} opens an
 * {@code OffHeapEngine}, which keeps its data in an {@link io.dotkv.engine.memory.OffHeapMap} and, while the node is
 * stopped, in a {@code Dump}. The log engine uses the same map as its index.
 *
 * <p>A get enters an {@code Epoch}, finds the id of its key in the {@code HashIndex}, asks {@code Versions} which of
 * the {@code Records} that id has in the epoch, and copies the value. A cursor finds ids through the
 * {@code OrderedIndex} and its leaves. The {@code MapWriter} carries out a batch, notes what it replaces in the
 * {@code UndoLog}, and begins the next epoch; {@code Epochs} says when the old versions can be freed. {@code Slabs}
 * cuts {@code Pages} into slots.
 */
@NullMarked
package io.dotkv.engine.memory;

import org.jspecify.annotations.NullMarked;
