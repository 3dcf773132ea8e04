package io.dotkv.storage.simulated;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineContract;

class HeapEngineTest extends EngineContract {
    @Override
    protected Engine open() {
        return new HeapEngine();
    }
}
