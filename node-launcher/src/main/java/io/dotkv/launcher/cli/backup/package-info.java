/** The commands for backups and restores. */
@NullMarked
package io.dotkv.launcher.cli.backup;

import org.jspecify.annotations.NullMarked;
