package io.dotkv.simulation;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.FileData;
import io.dotkv.simulation.machine.SimulatedEngine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.replica.CrashMatrix;
import io.dotkv.storage.simulated.CrashableEngine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The crash matrix on the files of each durable engine. */
@Tag("soak")
@ParameterizedClass
@EnumSource(names = {"JOURNAL", "LOG"})
class EngineCrashMatrixTest extends CrashMatrix {
    private final RandomSource random = new SeededRandom(1);
    private final List<FileData> opened = new ArrayList<>();
    private final FileData.Setup setup;

    EngineCrashMatrixTest(SimulatedEngine engine) {
        super(Soak.size(2, 10));
        setup = new FileData.Setup(engine, 4, 1, false, new NodeId("replica"), FaultHooks.NONE);
    }

    @Override
    protected CrashableEngine newEngine() {
        return new OnFiles(new FileData(setup, random), new SimulatedTime(0));
    }

    @Override
    protected void runEnded() {
        opened.forEach(FileData::close);
        opened.clear();
    }

    private final class OnFiles extends ForwardingEngine implements CrashableEngine {
        private final FileData data;
        private final SimulatedTime background;
        private int unsynced;

        OnFiles(FileData data, SimulatedTime background) {
            super(data.open(background));
            this.data = data;
            this.background = background;
            opened.add(data);
        }

        @Override
        public void write(Batch batch, boolean sync) {
            super.write(batch, sync);
            unsynced = sync ? 0 : unsynced + 1;
            background.runFor(SimulatedCluster.MILLI);
        }

        @Override
        public void sync() {
            super.sync();
            unsynced = 0;
        }

        @Override
        public int unsyncedBatches() {
            return unsynced;
        }

        @Override
        public void dieWriting(Batch batch, boolean sync) {
            data.dieDuring(() -> {
                super.write(batch, sync);
                background.runFor(2 * SimulatedCluster.SECOND);
            });
        }

        @Override
        public CrashableEngine crash(int spared) {
            FileData found = data.copy();
            if (spared < unsynced || unsynced == 0) {
                found.losePower();
            }
            return new OnFiles(found, new SimulatedTime(0));
        }
    }
}
