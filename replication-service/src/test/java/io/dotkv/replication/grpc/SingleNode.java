package io.dotkv.replication.grpc;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.replication.FixedCluster;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.replication.local.LocalReplication;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.system.ThreadWorkers;
import java.util.List;
import java.util.Optional;

/**
 * A cluster of one node in this process, with the real storage on the memory engine, the real threads, and its service.
 */
public final class SingleNode implements AutoCloseable {
    public static final Clock CLOCK = new SystemClock();

    private final ThreadScheduler scheduler = new ThreadScheduler("test-scheduler", (thread, failure) -> {
        throw new AssertionError(failure);
    });
    private final LocalStorage storage = new LocalStorage(
            new HeapEngine(),
            new MemoryIdentityStore(),
            StorageSettings.defaults(StorageSettings.Durability.SYNC, 1),
            new StoragePorts(CLOCK, new SeededRandom(1), "boot", new ThreadWorkers(), failure -> {
                throw new AssertionError(failure);
            }));
    private final LocalReplication replication = new LocalReplication(
            new FixedCluster(16, List.of(new NodeId("only"))),
            Optional.of(storage),
            (_, member) -> Optional.empty(),
            (member, isFar) -> {},
            new ReplicationPorts(
                    CLOCK,
                    scheduler,
                    scheduler,
                    Runnable::run,
                    new SeededRandom(2),
                    ReplicationSettings.DEFAULTS,
                    why -> {}));
    private final ClientApi api = new LocalClientApi(replication, CLOCK);
    private final Served served = new Served(api);

    /** A node that takes writes. */
    SingleNode() {
        Until.isTrue("the node serves", () -> replication.status().assigned());
    }

    LocalReplication replication() {
        return replication;
    }

    ClientApi api() {
        return api;
    }

    Served served() {
        return served;
    }

    @Override
    public void close() {
        served.close();
        replication.close();
        storage.close();
        scheduler.close();
    }
}
