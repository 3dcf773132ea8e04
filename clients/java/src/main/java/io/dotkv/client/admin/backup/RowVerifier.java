package io.dotkv.client.admin.backup;

import java.util.Optional;

/**
 * Tells without a cluster whether a node takes a row of a backup. Only the code of a node knows that, so {@code dotkv}
 * brings one. Without it, such a row is refused in the middle of a restore, not before.
 */
public interface RowVerifier {
    RowVerifier NONE = row -> Optional.empty();

    /**
     * Describes the row, if a node would refuse it.
     *
     * @param row an encoded {@code BackupRow}
     */
    Optional<String> refusalOf(byte[] row);
}
