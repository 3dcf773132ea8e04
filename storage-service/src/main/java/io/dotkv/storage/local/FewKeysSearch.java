package io.dotkv.storage.local;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.ScanRange;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.RowFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the keys of small databases in a storage. It reads the disk, so it runs on a reader. */
record FewKeysSearch(Engine engine, StorageState state, Clock clock) {

    /** A database is small while its keys weigh no more than this: about a thousand short keys. */
    private static final int DATABASE_BYTES = 64 << 10;

    /** What a key weighs beside its own bytes. */
    private static final int KEY_BYTES = 48;

    Outcome<FewKeys> find(HomeCall.FindFewKeys call) {
        List<Replica> replicas = new ArrayList<>();
        for (PartitionId partition : call.partitions()) {
            Replica replica = state.replicaOf(partition);
            if (replica == null) {
                return Outcome.refused(state.notHeld(partition));
            }
            replicas.add(replica);
        }
        if (!areReadable(replicas, call)) {
            return Outcome.done(FewKeys.UNKNOWN);
        }
        SortedMap<Integer, List<Key>> found = new TreeMap<>();
        // A pop or its undoing can move the last element of a queue during the search, so both ends of it count.
        Set<Key> popped = new TreeSet<>(poppedQueues(replicas));
        try {
            for (int database : call.databases()) {
                if (clock.monotonicNanos() - call.deadlineNanos() >= 0) {
                    return Outcome.refused(state.expired());
                }
                keysOf(database, replicas).ifPresent(keys -> found.put(database, keys));
            }
        } catch (DamagedDataException e) {
            return Outcome.refused(state.damaged(e));
        }
        popped.addAll(poppedQueues(replicas));
        for (Key queue : popped) {
            List<Key> keys = found.get(DatabaseKeys.databaseOf(queue));
            if (keys != null && !keys.contains(queue)) {
                keys.add(queue);
            }
        }
        // There is no snapshot, so a replica that has left meanwhile may have lost its rows during the search.
        return Outcome.done(areReadable(replicas, call) ? new FewKeys(found) : FewKeys.UNKNOWN);
    }

    private static List<Key> poppedQueues(List<Replica> replicas) {
        return replicas.stream()
                .flatMap(replica -> replica.maintenance().poppedQueues().stream())
                .toList();
    }

    private static boolean areReadable(List<Replica> replicas, HomeCall.FindFewKeys call) {
        return replicas.stream()
                .allMatch(replica -> !replica.isStaleAt(call.placement())
                        && replica.reading().vote().covers(Vote.needed(call.isLocal())));
    }

    /** Empty if there are too many. */
    private Optional<List<Key>> keysOf(int database, List<Replica> replicas) {
        Bytes prefix = database == FewKeys.STRICT ? KeySpace.KEYS.prefix() : DatabaseKeys.prefix(database);
        int leftBytes = database == FewKeys.STRICT ? 0 : DATABASE_BYTES;
        List<Key> all = new ArrayList<>();
        for (Replica replica : replicas) {
            int roomBytes = leftBytes;
            for (Key key : replica.maintenance()
                    .emptyDatabases()
                    .unlessEmpty(database, () -> firstKeys(replica.partition(), prefix, roomBytes))) {
                all.add(key);
                leftBytes -= weightOf(key);
            }
            if (leftBytes < 0) {
                return Optional.empty();
            }
        }
        return Optional.of(all);
    }

    /** The keys with a prefix, up to and including the first for which there is no room. */
    private List<Key> firstKeys(PartitionId partition, Bytes prefix, int roomBytes) {
        List<Key> keys = new ArrayList<>();
        int leftBytes = roomBytes;
        try (RowFinder finder = new RowFinder(engine, partition, Bytes.EMPTY, prefix, ScanRange.ALL)) {
            for (Key key = finder.next(); key != null; key = leftBytes < 0 ? null : finder.next()) {
                keys.add(key);
                leftBytes -= weightOf(key);
            }
        }
        return keys;
    }

    private static int weightOf(Key key) {
        return KEY_BYTES + key.bytes().length();
    }
}
