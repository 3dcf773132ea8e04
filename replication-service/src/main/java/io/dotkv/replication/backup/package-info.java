/** Reads snapshots for backups, and writes their rows back. Decision 0040 has the reasons. */
@NullMarked
package io.dotkv.replication.backup;

import org.jspecify.annotations.NullMarked;
