/**
 * Backups and restores, with their files. {@link io.dotkv.client.admin.backup.BackupAdmin} creates a backup through
 * {@code BackupWriter}, and restores one through {@code BackupRestorer}. {@link
 * io.dotkv.client.admin.backup.BackupStore} lists and verifies backups without a cluster.
 *
 * <p>This package needs the optional dependency {@code com.google.protobuf:protobuf-java-util}.
 */
@NullMarked
package io.dotkv.client.admin.backup;

import org.jspecify.annotations.NullMarked;
