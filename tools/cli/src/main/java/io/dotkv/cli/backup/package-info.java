/** The commands for backups and restores: their options and output. The work is that of the client's {@code admin}. */
@NullMarked
package io.dotkv.cli.backup;

import org.jspecify.annotations.NullMarked;
