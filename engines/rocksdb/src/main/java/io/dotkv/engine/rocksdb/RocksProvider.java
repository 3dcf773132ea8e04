package io.dotkv.engine.rocksdb;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.Volume;
import io.dotkv.engine.journal.cache.RowCache;
import io.dotkv.engine.journal.cache.TimedReads;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.engine.journal.disk.ThreadSleeps;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Provides the {@link RocksEngine}, behind a row cache, event files and a journal. */
public final class RocksProvider implements EngineProvider {
    /** A row takes less memory here than with its block in the cache of RocksDB, and is found sooner. */
    private static final int ROW_CACHE_PERCENT = 60;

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
        EngineSettings fitted = Volume.of(settings.directory()).fit(settings);
        return EngineStack.openDespiteDamage(() -> openOnce(fitted));
    }

    private static Engine openOnce(EngineSettings settings) {
        long rowBytes = settings.blockCacheBytes() / 100 * ROW_CACHE_PERCENT;
        long blockBytes = settings.blockCacheBytes() - rowBytes - EngineStack.filterBytes(settings);
        // First, since a rebuild replaces the whole folder.
        RocksEngine rocks = RocksEngine.open(settings.withBlockCacheBytes(blockBytes));
        SystemDisk place;
        try {
            place = SystemDisk.lock(settings.directory());
        } catch (EngineException e) {
            rocks.close();
            throw e;
        }
        RowCache rows = RowCache.of(
                new TimedReads(rocks, System::nanoTime, ThreadSleeps::count), rowBytes, new SecureRandom().nextLong());
        CacheDivision cached = new CacheDivision(rocks, rows, rowBytes, blockBytes);
        cached.adjust();
        return new PacedWrites(
                EngineStack.open(cached, place, settings),
                rocks::delayedWriteRate,
                System::nanoTime,
                LockSupport::parkNanos);
    }

    @Override
    public Optional<Engine> openExisting(Path place) {
        if (!Files.exists(place.resolve("CURRENT"))) {
            return Optional.empty();
        }
        // Only the start of a node migrates the data of an earlier release, which it then keeps out.
        EngineSettings settings = EngineSettings.in(place);
        return Optional.of(EngineStack.isIn(place) ? open(settings) : RocksEngine.open(settings));
    }
}
