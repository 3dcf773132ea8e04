package io.dotkv.engine.memory;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Provides the {@link OffHeapEngine}. */
public final class MemoryProvider implements EngineProvider {
    @Override
    public String name() {
        return OffHeapMap.NAME;
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public Engine open(EngineSettings settings) throws IOException {
        return OffHeapEngine.open(settings);
    }

    @Override
    public Optional<Engine> openExisting(Path place) {
        return Optional.empty();
    }
}
