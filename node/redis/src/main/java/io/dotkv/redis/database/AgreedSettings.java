package io.dotkv.redis.database;

import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.replication.api.Failure;
import io.dotkv.storage.api.Partitioning;
import org.jspecify.annotations.Nullable;

/** What a node knows of the settings of the Redis databases, on which its cluster agrees. Any thread. */
@FunctionalInterface
public interface AgreedSettings {
    AgreedSettings DEFAULT = () -> KeyspaceSettings.DEFAULT;

    KeyspaceSettings current();

    /**
     * Whether this node's option {@code --redis-strict-database} names another database than the agreed settings do,
     * and the cluster has yet to decide on that option. The strict database may then get another number.
     */
    default boolean isMoving() {
        return false;
    }

    /** Why this node cannot tell yet whether a database other than 0 is the strict one; null if it can. */
    default @Nullable Failure doubtAbout(int database) {
        return null;
    }

    /** How keys are divided into partitions, if the cluster has regions; null if it has none. */
    default @Nullable Partitioning regionalPartitioning() {
        return null;
    }
}
