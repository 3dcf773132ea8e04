package io.dotkv.simulation.machine;

import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.replica.store.StorageRecord;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data of a real engine. A fault strikes one operation of the disk within a write, a checkpoint, a start or a
 * close. An engine that fails without a fault, or finds damage that nobody has done, has a defect.
 */
public final class FileData implements EngineData {
    private static final int OPERATIONS_OF_CHECKPOINT = 20;
    private static final int OPERATIONS_OF_START = 40;

    private final Setup setup;
    private final RandomSource random;
    private final EngineFiles files;
    private final MemoryDisk disk;
    private final OpenViews views = new OpenViews();
    private @Nullable Engine engine;
    private boolean hasMetFault;
    private boolean isDamaged;

    /** @param syncs whether each batch is synced. Then nobody can tell when the power goes with a process */
    public record Setup(
            SimulatedEngine kind, int partitions, int shards, boolean syncs, NodeId node, FaultHooks fittings) {}

    public FileData(Setup setup, RandomSource random) {
        this(setup, random, new EngineFiles(setup.kind, random));
    }

    private FileData(Setup setup, RandomSource random, EngineFiles files) {
        this.setup = setup;
        this.random = random;
        this.files = files;
        this.disk = files.disk();
    }

    @Override
    public Engine open(Scheduler background) {
        endProcess();
        while (random.nextInt(4) == 0) {
            cutOff(random.nextInt(OPERATIONS_OF_START), () -> engine = start(new SimulatedTime(0)));
            endProcess();
        }
        setup.fittings.beforeStart(setup.node, disk);
        hasMetFault = false;
        try {
            engine = start(new Delaying(background, random));
        } catch (EngineException e) {
            throw new IllegalStateException(setup.node + " cannot open its engine: " + e.getMessage(), e);
        }
        checkUndamaged(engine);
        return new Running(engine);
    }

    private Engine start(Scheduler background) {
        return files.open(
                background, setup.shards, isDamaged, behind -> setup.fittings.behindJournal(setup.node, behind));
    }

    private void endProcess() {
        close();
        if (setup.syncs && random.nextInt(2) == 0) {
            files.losePower();
        }
    }

    private void checkUndamaged(Engine opened) {
        for (int number = 0; number < setup.partitions && !isDamaged; number++) {
            RebuildKeys keys = new RebuildKeys(new PartitionId(number));
            byte[] mark = opened.get(keys.catchingUp());
            if (Arrays.equals(mark, RebuildKeys.lostJournal()) || Arrays.equals(mark, RebuildKeys.leftOut())) {
                throw new IllegalStateException(setup.node + " takes partition " + number + " for damaged");
            }
        }
    }

    /** The files, to be damaged while no process runs. */
    public MemoryDisk toDamage() {
        close();
        isDamaged = true;
        return disk;
    }

    @Override
    public boolean wasDamaged() {
        return isDamaged;
    }

    @Override
    public void dieDuring(Runnable write) {
        cutOff(anyOperation(), write);
    }

    /** Most writes are one or two operations. */
    private int anyOperation() {
        return random.nextInt(random.nextInt(2) == 0 ? 2 : OPERATIONS_OF_CHECKPOINT);
    }

    private void cutOff(int succeeding, Runnable work) {
        hasMetFault = true;
        disk.crashAfter(succeeding);
        try {
            work.run();
        } catch (EngineException e) {
            if (!disk.isCrashed() && engine == null) {
                throw new IllegalStateException(setup.node + " cannot open its engine: " + e.getMessage(), e);
            }
        } finally {
            disk.heal();
        }
    }

    @Override
    public void writeDespite(SimulatedDisk.Trouble trouble, Runnable write) {
        hasMetFault = true;
        if (trouble == SimulatedDisk.Trouble.FULL) {
            disk.limitTo(disk.usedBytes() + random.nextInt(1_000));
        } else {
            disk.failAfter(anyOperation());
        }
        try {
            write.run();
        } finally {
            disk.heal();
        }
    }

    @Override
    public void losePower() {
        close();
        files.losePower();
    }

    @Override
    public void loseJournalTail() {
        JournalTails.lose(toDamage(), random);
    }

    @Override
    public FileData copy() {
        FileData copy = new FileData(setup, random, files.copy());
        copy.isDamaged = isDamaged;
        return copy;
    }

    @Override
    public EngineData empty() {
        return new FileData(setup, random);
    }

    @Override
    public Optional<StorageRecord> record() {
        try (Engine opened = files.copy().open(new SimulatedTime(0), setup.shards, isDamaged, behind -> behind)) {
            return StorageRecord.find(opened);
        }
    }

    @Override
    public void close() {
        Engine dead = engine;
        engine = null;
        if (dead != null) {
            disk.crash();
            views.closeAll();
            dead.close();
        }
        disk.restart();
    }

    /** Background work comes at once, or so late that a writer has to do it. */
    private record Delaying(Scheduler scheduler, RandomSource random) implements Scheduler {
        @Override
        public void execute(Runnable task) {
            var _ = schedule(task, 0);
        }

        @Override
        public Cancellable schedule(Runnable task, long delayNanos) {
            return scheduler.schedule(task, delayNanos + random.nextInt(random.nextInt(4) == 0 ? 1 << 30 : 1 << 22));
        }
    }

    private final class Running extends ForwardingEngine {
        Running(Engine real) {
            super(real);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            return views.track(super.scan(from, to));
        }

        @Override
        public Snapshot snapshot() {
            return views.track(super.snapshot());
        }

        @Override
        public void write(Batch batch, boolean sync) {
            explained(() -> super.write(batch, sync));
        }

        @Override
        public void sync() {
            explained(super::sync);
        }

        /** A checkpoint that met a fault fails a later write. */
        private void explained(Runnable write) {
            try {
                write.run();
            } catch (EngineException e) {
                throw hasMetFault ? new DiskFault(String.valueOf(e.getMessage())) : e;
            }
        }

        @Override
        public void close() {
            cutOff(random.nextInt(4 * OPERATIONS_OF_CHECKPOINT), super::close);
        }
    }
}
