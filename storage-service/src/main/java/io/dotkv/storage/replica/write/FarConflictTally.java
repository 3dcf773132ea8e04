package io.dotkv.storage.replica.write;

import io.dotkv.storage.api.StorageDescription;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the conflicts between regions that the replicas of one storage have found since its start. Any thread. */
public final class FarConflictTally {

    private static final Logger LOG = LoggerFactory.getLogger(FarConflictTally.class);
    private static final StorageDescription.FarConflicts NONE = new StorageDescription.FarConflicts(0, 0);

    private final SortedMap<Integer, StorageDescription.FarConflicts> byDatabase = new TreeMap<>();

    synchronized void add(int database, int values, boolean isOfWholeHash) {
        StorageDescription.FarConflicts before = byDatabase.getOrDefault(database, NONE);
        byDatabase.put(
                database,
                new StorageDescription.FarConflicts(
                        before.values() + values, before.hashes() + (isOfWholeHash ? 1 : 0)));
        if (isOfWholeHash && before.hashes() == 0) {
            LOG.warn(
                    "Two regions have written the same hash of database {} at the same time. A job queue loses jobs that way. "
                            + "To prevent it, run \"dotkv cluster database {} --region NAME\".",
                    database,
                    database);
        }
    }

    public synchronized SortedMap<Integer, StorageDescription.FarConflicts> byDatabase() {
        return new TreeMap<>(byDatabase);
    }
}
