package io.dotkv.simulation.machine;

import io.dotkv.cluster.api.ClusterStore;
import io.dotkv.gossip.api.GenerationStore;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.identity.Identity;
import io.dotkv.storage.identity.IdentityStore;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A {@link SimulatedDisk} as one process uses it. It stops working when the process ends. */
final class MountedDisk {
    private final SimulatedDisk disk;
    private final NodeProcess process;
    private final Runnable kill;

    MountedDisk(SimulatedDisk disk, NodeProcess process, Runnable kill) {
        this.disk = disk;
        this.process = process;
        this.kill = kill;
    }

    private void checkAlive() {
        if (!process.isAlive()) {
            throw new DiskFault("the process has ended");
        }
    }

    private void write(Runnable write) {
        checkAlive();
        disk.writeFile(write, kill);
    }

    private void writeEngine(Runnable write) {
        checkAlive();
        disk.writeEngine(write, kill);
    }

    Engine engine() {
        return new MountedEngine(disk.engine().open(new Background()));
    }

    IdentityStore identities() {
        return new IdentityStore() {
            @Override
            public Optional<Identity> load() {
                return disk.identity;
            }

            @Override
            public boolean isAccepted() {
                return false;
            }

            @Override
            public boolean isCopy() {
                return disk.isIdentityCopy;
            }

            @Override
            public void save(Identity identity) {
                write(() -> {
                    disk.identity = Optional.of(identity);
                    disk.isIdentityCopy = false;
                });
            }
        };
    }

    ClusterStore cluster() {
        return new ClusterStore() {
            @Override
            public Optional<Saved> load(Document document) {
                return Optional.ofNullable(disk.cluster.get(document));
            }

            @Override
            public void save(Document document, Bytes content) throws IOException {
                writeFile(() -> disk.cluster.put(document, new Saved(content, false)));
            }
        };
    }

    GenerationStore generations() {
        return new GenerationStore() {
            @Override
            public long last() {
                return disk.generation;
            }

            @Override
            public void save(long generation) throws IOException {
                writeFile(() -> disk.generation = generation);
            }
        };
    }

    private void writeFile(Runnable write) throws IOException {
        try {
            write(write);
        } catch (EngineException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The process can die in the engine's own work, too. */
    private final class Background implements Scheduler {
        @Override
        public void execute(Runnable task) {
            var _ = schedule(task, 0);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            return process.scheduler().schedule(() -> run(task), delayNanos);
        }

        private void run(Runnable task) {
            try {
                writeEngine(task);
            } catch (DiskFault e) {
                if (process.isAlive()) {
                    throw e;
                }
            }
        }
    }

    private final class MountedEngine extends ForwardingEngine {
        MountedEngine(Engine engine) {
            super(engine);
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return disk.misses() ? NOT_CACHED : super.getCached(key);
        }

        @Override
        public boolean readsSlowly() {
            return disk.readsSlowly();
        }

        @Override
        public void write(Batch batch, boolean sync) {
            writeEngine(() -> super.write(batch, sync));
        }

        @Override
        public void sync() {
            writeEngine(super::sync);
        }

        @Override
        public void close() {
            if (process.isAlive()) {
                super.close();
            }
        }
    }
}
