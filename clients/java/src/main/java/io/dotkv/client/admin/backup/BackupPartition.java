package io.dotkv.client.admin.backup;

import java.time.Instant;

/**
 * One partition of a backup.
 *
 * @param node the node of the replica that was read
 * @param time it has what was acknowledged before, by the clock of the node that answered
 */
public record BackupPartition(String node, Instant time, BackupSize size) {}
