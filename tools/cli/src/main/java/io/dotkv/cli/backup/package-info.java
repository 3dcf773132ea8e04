/** The commands for backups and restores. */
@NullMarked
package io.dotkv.cli.backup;

import org.jspecify.annotations.NullMarked;
