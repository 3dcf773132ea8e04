package io.dotkv.client.admin.backup;

import java.time.Instant;
import java.util.Optional;

/**
 * A complete backup.
 *
 * @param number its number in its folder or tar file
 * @param id random
 * @param parentId the backup that an incremental one continues; empty for a full one
 * @param started it has every write that was acknowledged at quorum before, by the clock of its maker
 * @param size the sum over its partitions
 * @param hasUsers whether it has users, roles and revocations, which older nodes do not export
 */
public record Backup(
        int number,
        String id,
        Optional<String> parentId,
        Source source,
        Instant started,
        Instant finished,
        BackupSize size,
        boolean hasUsers) {
    /**
     * The cluster that was backed up.
     *
     * @param tokenBound above its fencing tokens
     */
    public record Source(String clusterId, int partitions, long tokenBound) {}
}
