package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.StorageRecord;
import io.dotkv.storage.simulated.CrashingEngine;
import java.util.Optional;

/** The data of {@link SimulatedEngine#MODEL}. A write is done as a whole or not at all. */
final class ModelData extends WholeWrites implements EngineData {
    private CrashingEngine engine;

    ModelData(RandomSource random, CrashingEngine engine) {
        super(random);
        this.engine = engine;
    }

    @Override
    public Engine open(Scheduler background) {
        return engine;
    }

    @Override
    public void losePower() {
        engine = engine.crash(random.nextInt(engine.unsyncedBatches() + 1));
    }

    @Override
    public EngineData copy() {
        return new ModelData(random, engine.crash(engine.unsyncedBatches()));
    }

    @Override
    public EngineData empty() {
        return new ModelData(random, new CrashingEngine());
    }

    @Override
    public Optional<StorageRecord> record() {
        return StorageRecord.find(engine);
    }

    @Override
    public void close() {}
}
