package io.dotkv.simulation;

import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.function.UnaryOperator;

/** What can be planted in an engine. */
final class EngineFaults {
    private EngineFaults() {}

    private static FaultHooks ofEngine(UnaryOperator<Engine> fault) {
        return new FaultHooks() {
            @Override
            public Engine engine(NodeId node, Engine engine) {
                return fault.apply(engine);
            }
        };
    }

    /** Every tenth batch is reported as written and synced, and is not there. */
    static FaultHooks engineLosesBatches() {
        return ofEngine(real -> new ForwardingEngine(real) {
            private int count;

            @Override
            public void write(Batch batch, boolean sync) {
                count++;
                if (count % 10 != 0) {
                    super.write(batch, sync);
                }
            }
        });
    }

    /** The fiftieth batch meets a defect. */
    static FaultHooks engineHasADefect() {
        return ofEngine(real -> new ForwardingEngine(real) {
            private int count;

            @Override
            public void write(Batch batch, boolean sync) {
                count++;
                if (count == 50) {
                    throw new IllegalStateException("an array of the wrong length");
                }
                super.write(batch, sync);
            }
        });
    }
}
