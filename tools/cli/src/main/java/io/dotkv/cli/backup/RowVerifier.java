package io.dotkv.cli.backup;

import io.dotkv.proto.backup.v1.BackupRow;
import java.util.Optional;

/** Tells without a cluster whether a node takes a row of a backup. Only the code of a node knows that. */
public interface RowVerifier {
    /** Describes the row, if a node would refuse it. */
    Optional<String> refusalOf(BackupRow row);
}
