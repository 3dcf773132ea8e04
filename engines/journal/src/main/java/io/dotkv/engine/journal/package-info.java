/**
 * The journal, the memtables and the event files, which {@link io.dotkv.engine.journal.EngineStack} puts in front of
 * every engine.
 */
@NullMarked
package io.dotkv.engine.journal;

import org.jspecify.annotations.NullMarked;
