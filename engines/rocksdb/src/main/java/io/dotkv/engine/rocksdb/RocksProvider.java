package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Provides the {@link RocksEngine}. */
public final class RocksProvider implements EngineProvider {
    @Override
    public String name() {
        return RocksEngine.NAME;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public Engine open(EngineSettings settings) {
        return RocksEngine.open(settings);
    }

    @Override
    public Optional<Engine> openExisting(Path place) {
        return Files.exists(place.resolve("CURRENT")) ? Optional.of(open(EngineSettings.in(place))) : Optional.empty();
    }
}
