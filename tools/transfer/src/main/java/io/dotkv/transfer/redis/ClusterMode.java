package io.dotkv.transfer.redis;

import java.util.List;

/** Finds out whether the source is one shard of a cluster, also for a user that may only read. */
final class ClusterMode {

    private ClusterMode() {}

    /** @param info the reply to INFO; empty if that was refused */
    static boolean isOn(SourceConnection source, String info) {
        if (info.contains("cluster_enabled:")) {
            return info.contains("cluster_enabled:1");
        }
        try {
            // Every server that has users has this command, and no rule takes it from a user.
            List<?> fields = SourceConnection.list(source.call("HELLO", 2));
            for (int name = 0; name + 1 < fields.size(); name += 2) {
                if (SourceConnection.text(fields.get(name)).equals("mode")) {
                    return SourceConnection.text(fields.get(name + 1)).equals("cluster");
                }
            }
            return refusesKeysOfTwoSlots(source);
        } catch (NotImported _) {
            return refusesKeysOfTwoSlots(source);
        }
    }

    private static boolean refusesKeysOfTwoSlots(SourceConnection source) {
        try {
            var _ = source.call("EXISTS", "{a}", "{b}");
            return false;
        } catch (NotImported error) {
            // A shard looks at the first key first, and may have no owner for that.
            return String.valueOf(error.getMessage()).matches("(?s).*\\b(CROSSSLOT|CLUSTERDOWN)\\b.*");
        }
    }
}
