package io.dotkv.storage.local;

import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.DatabaseSize;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageOverview;
import io.dotkv.storage.api.StorageUse;
import io.dotkv.storage.api.Vote;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.assigned.StorageState;
import io.dotkv.storage.hint.HintStore;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.ReplicaView;
import io.dotkv.storage.replica.store.DatabaseSample;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.replica.store.KeySample;
import io.dotkv.storage.replica.write.FarConflictTally;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates the description of a storage. */
final class StorageDescriber {
    private StorageDescriber() {}

    static StorageUse usage(StorageState state, Engine engine) {
        return new StorageUse(engine.freeBytes(), keysPerPartition(state, engine), sizes(state, engine));
    }

    static StorageOverview overview(
            StorageState state, Engine engine, SkewEstimate skew, boolean withSizes, long nowNanos) {
        return new StorageOverview(
                state.keyEstimate().recentKeys(engine, nowNanos),
                engine.diskBytes(),
                engine.freeBytes(),
                state.held().size(),
                lags(state.held(), nowNanos),
                withSizes ? sizes(state, engine) : new TreeMap<>(),
                skew.of(wholePartitions(state), engine, nowNanos));
    }

    private static SortedMap<PartitionId, StorageUse.Partition> sizes(StorageState state, Engine engine) {
        SortedMap<PartitionId, StorageUse.Partition> partitions = new TreeMap<>();
        for (Replica replica : state.held()) {
            EngineKeys keys = new EngineKeys(replica.partition());
            partitions.put(
                    replica.partition(),
                    new StorageUse.Partition(engine.bytesWithin(keys.start(), keys.end()), replica.madeUnder()));
        }
        return partitions;
    }

    private static List<PartitionId> wholePartitions(StorageState state) {
        return state.held().stream()
                .filter(replica -> replica.reading().voting())
                .map(Replica::partition)
                .toList();
    }

    static List<DatabaseSize> databases(StorageState state, Engine engine, long wallMillis) {
        return DatabaseSample.of(
                engine, wholePartitions(state), state.assignment().partitions(), wallMillis);
    }

    private static double keysPerPartition(StorageState state, Engine engine) {
        List<PartitionId> whole = wholePartitions(state);
        return (double) KeySample.of(engine, whole).keys() / Math.max(1, whole.size());
    }

    static StorageDescription describe(
            @Nullable StorageState state,
            Engine engine,
            StorageSettings settings,
            long nowNanos,
            HintStore hints,
            FarConflictTally farConflicts,
            StorageDescription.Load load,
            StorageDescription.Health health) {
        List<Replica> held = state == null ? List.of() : state.held();
        long logRecords = 0;
        SortedMap<PartitionId, Vote> lackingVotes = new TreeMap<>();
        for (Replica replica : held) {
            ReplicaView reading = replica.reading();
            logRecords += reading.logRecords();
            if (!reading.voting()) {
                lackingVotes.put(replica.partition(), reading.vote());
            }
        }
        return new StorageDescription(
                state == null ? "" : state.assignment().clusterId(),
                state == null ? "" : state.assignment().node().name(),
                state == null ? 0 : state.assignment().nodeNumber(),
                state == null || state.actor() == null ? 0 : state.actor().boot(),
                engine.name(),
                settings.shards().sync() ? "sync" : "periodic",
                state == null ? 0 : state.placement(),
                held.size(),
                lackingVotes.size(),
                lackingVotes,
                state == null ? 0 : state.keyEstimate().keys(engine, nowNanos),
                engine.diskBytes(),
                logRecords,
                lags(held, nowNanos),
                siblings(held, farConflicts),
                new StorageDescription.Hints(hints.kept(), hints.bytes()),
                load,
                health);
    }

    /** How far each peer is behind in all partitions together. */
    private static List<PeerLag> lags(List<Replica> replicas, long nowNanos) {
        SortedMap<Integer, PeerLag> lags = new TreeMap<>();
        for (Replica replica : replicas) {
            DotSet clock = replica.reading().clock();
            replica.maintenance()
                    .peers()
                    .lags(clock, nowNanos)
                    .forEach(lag -> lags.merge(lag.node(), lag, PeerLag::with));
        }
        return List.copyOf(lags.values());
    }

    private static StorageDescription.Siblings siblings(List<Replica> replicas, FarConflictTally far) {
        long conflicts = 0;
        int most = 0;
        long refused = 0;
        for (Replica replica : replicas) {
            conflicts += replica.siblings().conflicts();
            most = Math.max(most, replica.siblings().most());
            refused += replica.siblings().refused();
        }
        return new StorageDescription.Siblings(conflicts, most, refused, far.byDatabase());
    }

    static StorageDescription.Health health(Quarantine quarantine, Engine engine, String possibleLoss) {
        return new StorageDescription.Health(
                quarantine.size(), quarantine.found(), quarantine.mended(), engine.isDamaged(), possibleLoss);
    }
}
