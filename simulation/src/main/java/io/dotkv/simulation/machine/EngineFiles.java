package io.dotkv.simulation.machine;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.MemoryDisk;
import io.dotkv.engine.journal.events.EventSettings;
import io.dotkv.engine.journal.lane.JournalPorts;
import io.dotkv.engine.log.LogEngine;
import io.dotkv.engine.log.LogPorts;
import io.dotkv.engine.log.LogSettings;
import io.dotkv.engine.memory.OffHeapMap;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.CrashingEngine;
import java.io.IOException;
import java.util.function.UnaryOperator;

/**
 * The files of a real engine on a disk in memory. Each start draws tiny sizes, so that a few writes make checkpoints,
 * merges and new segments.
 */
final class EngineFiles {
    private static final long INDEX_BYTES = 64 << 20;

    private final SimulatedEngine kind;
    private final RandomSource random;
    private final MemoryDisk disk;

    /** What is behind the journal, unless that is the log engine. */
    private CrashingEngine model;

    EngineFiles(SimulatedEngine kind, RandomSource random) {
        this(kind, random, new MemoryDisk(random), new CrashingEngine());
    }

    private EngineFiles(SimulatedEngine kind, RandomSource random, MemoryDisk disk, CrashingEngine model) {
        this.kind = kind;
        this.random = random;
        this.disk = disk;
        this.model = model;
    }

    MemoryDisk disk() {
        return disk;
    }

    EngineFiles copy() {
        return new EngineFiles(kind, random, disk.copy(), model.crash(model.unsyncedBatches()));
    }

    void losePower() {
        disk.powerLoss();
        if (model.unsyncedBatches() > 0) {
            model = model.crash(random.nextInt(model.unsyncedBatches() + 1));
        }
    }

    /**
     * @param isDamaged whether the files were damaged on purpose. Only then may an opening find damage, and be repeated
     * @param fitting stands between the event files and the engine behind them
     */
    Engine open(Scheduler background, int shards, boolean isDamaged, UnaryOperator<Engine> fitting) {
        return isDamaged
                ? EngineStack.openDespiteDamage(() -> openOnce(background, shards, fitting))
                : openOnce(background, shards, fitting);
    }

    private Engine openOnce(Scheduler background, int shards, UnaryOperator<Engine> fitting) {
        Engine behind = kind == SimulatedEngine.LOG ? openLog(background) : new ModelOnDisk();
        return EngineStack.open(
                fitting.apply(behind),
                new JournalPorts(disk, background, new SimulatedTime(0), random),
                shards,
                (long) shards << (13 + random.nextInt(7)),
                EventSettings.tiny());
    }

    private Engine openLog(Scheduler background) {
        Engine index = new OffHeapMap(INDEX_BYTES, 0, random.nextLong());
        return LogEngine.open(
                new LogPorts(disk, index, background::execute, LogPorts.Copies.NONE, random.nextLong()),
                new LogSettings(2_000 << random.nextInt(4), 64, 1_500, 20, 0));
    }

    /** A write lies between two operations of the disk, so that it can fail before it is done and after. */
    private final class ModelOnDisk extends ForwardingEngine {
        ModelOnDisk() {
            super(model);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            // The model keeps an unsynced batch for longer than a sorted one can be read.
            Batch kept = new Batch();
            batch.applyTo(kept);
            touchDisk();
            super.write(kept, sync);
            touchDisk();
        }

        private void touchDisk() {
            try {
                Disk unused = disk.folder("model");
                unused.sync();
            } catch (IOException e) {
                throw new EngineException("cannot write: " + e.getMessage(), e);
            }
        }
    }
}
