package io.dotkv.transfer.aof;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.util.List;

/** What a replay takes from the files: a key of the snapshot that the log changes, or a command of the log. */
sealed interface ReplayStep permits ReplayStep.SnapshotKey, ReplayStep.UnreadKey, LoggedCommand {

    int database();

    /** @param expiresMillis since 1970; 0 for never */
    record SnapshotKey(int database, Bytes name, Kind kind, long expiresMillis, List<Element> elements)
            implements ReplayStep {}

    /** A key of the snapshot whose content DotKV cannot take. */
    record UnreadKey(int database, Bytes name, String why) implements ReplayStep {}
}
