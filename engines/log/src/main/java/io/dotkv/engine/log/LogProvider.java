package io.dotkv.engine.log;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.Volume;
import io.dotkv.engine.journal.cache.RowCache;
import io.dotkv.engine.journal.cache.TimedReads;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.engine.journal.disk.ThreadSleeps;
import io.dotkv.engine.memory.OffHeapMap;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.provider.EngineProvider;
import io.dotkv.storage.api.provider.EngineSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides the {@link LogEngine}, behind a row cache, event files and a journal. */
public final class LogProvider implements EngineProvider {
    private static final Logger LOG = LoggerFactory.getLogger(LogProvider.class);

    /** Between two steps of merging in the background, so that it reads at most 100 MB a second. */
    private static final long PAUSE_NANOS = 5_000_000;

    private static final int ROW_CACHE_SHARE = 4;
    private static final long MAX_ROW_CACHE_BYTES = 64L << 20;

    @Override
    public String name() {
        return LogEngine.NAME;
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    /** The index gets the share of the block cache, but for what the row cache and the event files take. */
    @Override
    public Engine open(EngineSettings settings) {
        // A checkpoint has the keys of its memtable on the heap, and a memtable is at most half of this.
        long memtableBytes =
                Math.min(settings.memtableBytes(), Runtime.getRuntime().maxMemory() / 4);
        return open(
                settings.withMemtableBytes(memtableBytes),
                settings.blockCacheBytes() - rowCacheBytes(settings) - EngineStack.filterBytes(settings));
    }

    /** Small, since a miss costs only a system call while the system has the segment in memory. */
    private static long rowCacheBytes(EngineSettings settings) {
        return Math.min(settings.blockCacheBytes() / ROW_CACHE_SHARE, MAX_ROW_CACHE_BYTES);
    }

    /** A block cache that has room for an index of this size. */
    static long blockCacheBytesFor(long indexBytes) {
        return (indexBytes + Math.min(indexBytes / 2, MAX_ROW_CACHE_BYTES)) * 4 / 3;
    }

    /** The index takes as much memory as the keys need. */
    @Override
    public Optional<Engine> openExisting(Path place) {
        return Files.exists(place.resolve(Manifest.NAME))
                ? Optional.of(open(EngineSettings.in(place), 1L << 38))
                : Optional.empty();
    }

    private static Engine open(EngineSettings settings, long indexBytes) {
        return EngineStack.openDespiteDamage(() -> openOnce(settings, indexBytes));
    }

    private static Engine openOnce(EngineSettings settings, long indexBytes) {
        Volume volume = Volume.of(settings.directory());
        EngineSettings fitted = volume.fit(settings);
        SystemDisk disk = SystemDisk.lock(settings.directory());
        ThreadScheduler merging =
                new ThreadScheduler("dotkv-merge", (_, failure) -> LOG.error("unexpected error in a merge", failure));
        try {
            Executor paced = step -> merging.schedule(step, PAUSE_NANOS);
            Engine log = LogEngine.open(
                    ports(disk, settings, indexBytes, paced),
                    LogSettings.of(settings.maxOpenFiles()).within(volume.bytes(), fitted.memtableBytes()),
                    merging::execute);
            return EngineStack.open(
                    RowCache.of(
                            new TimedReads(closing(log, merging), System::nanoTime, ThreadSleeps::count),
                            rowCacheBytes(settings),
                            new SecureRandom().nextLong()),
                    disk,
                    fitted);
        } catch (RuntimeException e) {
            merging.close();
            disk.close();
            throw e;
        }
    }

    private static LogPorts ports(SystemDisk disk, EngineSettings settings, long indexBytes, Executor background) {
        // The memtables must still find room when the index is full, also at the next start.
        long reserveBytes = 2 * settings.memtableBytes();
        SecureRandom random = new SecureRandom();
        Engine index = new OffHeapMap(indexBytes + reserveBytes, reserveBytes, random.nextLong());
        return new LogPorts(disk, index, background, new FolderCopies(settings.directory()), random.nextLong());
    }

    private static Engine closing(Engine log, ThreadScheduler merging) {
        return new ForwardingEngine(log) {
            @Override
            public void close() {
                super.close();
                merging.close();
            }
        };
    }
}
