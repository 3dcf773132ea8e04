/**
 * The commands for backups and restores, with their files. {@link io.dotkv.cli.backup.BackupStore} reads backups,
 * {@link io.dotkv.cli.backup.BackupWriter} creates one, and {@link io.dotkv.cli.backup.BackupRestorer} sends one to a
 * cluster.
 */
@NullMarked
package io.dotkv.cli.backup;

import org.jspecify.annotations.NullMarked;
