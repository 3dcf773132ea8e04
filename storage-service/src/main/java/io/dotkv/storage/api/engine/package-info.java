/**
 * The storage engine. A {@link io.dotkv.storage.api.engine.View} can be read with a
 * {@link io.dotkv.storage.api.engine.Cursor}; an {@link io.dotkv.storage.api.engine.Engine} is a view that is also
 * written, in batches, and has snapshots. {@link io.dotkv.storage.simulated.HeapEngine} keeps it in memory; others
 * are modules of their own. What goes wrong is an {@link io.dotkv.storage.api.engine.EngineException}, and when only a
 * part cannot be read a {@link io.dotkv.storage.api.engine.DamagedDataException}.
 */
@NullMarked
package io.dotkv.storage.api.engine;

import org.jspecify.annotations.NullMarked;
