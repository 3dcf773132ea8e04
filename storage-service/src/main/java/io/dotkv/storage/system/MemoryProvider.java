package io.dotkv.storage.system;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.MemoryEngine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Provides the {@link MemoryEngine}. Its place in the folder is a file without content. */
public final class MemoryProvider implements EngineProvider {
    private static final int FORMAT = 1;

    @Override
    public String name() {
        return MemoryEngine.NAME;
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    @Override
    public Engine open(EngineSettings settings) throws IOException {
        new DurableFile(settings.directory(), FORMAT).write(new byte[0]);
        return new MemoryEngine();
    }

    @Override
    public Optional<Engine> openExisting(Path place) {
        return Optional.empty();
    }
}
