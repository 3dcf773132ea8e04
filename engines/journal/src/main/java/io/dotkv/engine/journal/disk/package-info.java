/**
 * The port between the engines and their files: {@link io.dotkv.engine.journal.disk.Disk}. A node has a {@link
 * io.dotkv.engine.journal.disk.SystemDisk}; tests and the simulator have a {@link
 * io.dotkv.engine.journal.disk.MemoryDisk}, which loses power, fails, fills up and is damaged.
 */
@NullMarked
package io.dotkv.engine.journal.disk;

import org.jspecify.annotations.NullMarked;
