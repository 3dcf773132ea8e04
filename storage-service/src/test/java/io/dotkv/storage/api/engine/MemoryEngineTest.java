package io.dotkv.storage.api.engine;

class MemoryEngineTest extends EngineContract {
    @Override
    protected Engine open() {
        return new MemoryEngine();
    }
}
