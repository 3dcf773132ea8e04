package io.dotkv.client.admin.backup;

/**
 * How much a backup, or one of its partitions, has.
 *
 * @param rows of the snapshot
 * @param stored the rows in the files: all, or those that changed since the backup before
 * @param deleted the rows that were deleted since the backup before
 * @param fileBytes the size of the files
 */
public record BackupSize(long rows, long stored, long deleted, long fileBytes) {}
