package io.dotkv.client.admin.backup;

import io.dotkv.client.call.DotKvException;

/** Is told how a backup, a restore or a verification goes. Several threads call it at once; it may block. */
public interface BackupListener {
    BackupListener NONE = new BackupListener() {};

    /** So many partitions are done. */
    default void partitions(int done, int total) {}

    /** So many more rows were read or sent. */
    default void rows(long more) {}

    /** A call has failed, and is made again. */
    default void retrying(DotKvException failure) {}

    /** The backup is checked, and its first rows are about to be written into this cluster. */
    default void restoring(Backup backup, String clusterId) {}

    /** A database keeps its rule of partitioning, although the backup has this other one. The restore goes on. */
    default void ruleNotRestored(int database, String rule, String why) {}

    /** The cluster can have no instant, so the partitions are read at different moments. */
    default void withoutInstant(String why) {}

    /** Other regions could not be asked, so the backup is sure to have only what this region has acknowledged. */
    default void ofOneRegion(String region) {}

    /** The backup is complete, but the cluster could not be told of it for its metrics. */
    default void notRecorded(DotKvException failure) {}
}
