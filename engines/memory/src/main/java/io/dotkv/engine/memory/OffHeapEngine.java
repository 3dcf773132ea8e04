package io.dotkv.engine.memory;

import io.dotkv.engine.journal.EngineStack;
import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The engine of a node that keeps its data in memory: an {@link OffHeapMap} behind the memtables and the event files,
 * without a journal. Closing it saves a {@link Dump}, which the next opening loads once.
 *
 * <p>Its place is the marker of the dump. The folder beside it, with {@code .data} behind its name, has the dump and
 * the event files. {@link EngineSettings#blockCacheBytes} is its memory beside the memtables. Any thread.
 */
final class OffHeapEngine extends ForwardingEngine {
    private static final Logger LOG = LoggerFactory.getLogger(OffHeapEngine.class);

    /** The event files size their filters as if the block cache had this part of the memory. */
    private static final int CACHE_PART = 6;

    /** What replicas may add to a full storage, with a 32nd of the memory. */
    private static final long MARGIN_BYTES = 32 << 20;

    /** The writes that are queued when the storage begins to refuse fit into this, or into half of the memory. */
    private static final long IN_FLIGHT_BYTES = 256 << 20;

    private final OffHeapMap map;
    private final Dump dump;
    private final SystemDisk disk;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private OffHeapEngine(Engine stack, OffHeapMap map, Dump dump, SystemDisk disk) {
        super(stack);
        this.map = map;
        this.dump = dump;
        this.disk = disk;
    }

    /** With the data of the last planned stop, unless it was opened since. */
    static Engine open(EngineSettings settings) throws IOException {
        Path place = settings.directory();
        Path folder = place.resolveSibling(place.getFileName() + ".data");
        EngineSettings ofStack = new EngineSettings(
                folder,
                settings.blockCacheBytes() / CACHE_PART,
                settings.memtableBytes(),
                settings.maxOpenFiles(),
                settings.compression(),
                settings.shards());
        SystemDisk disk = SystemDisk.lock(folder);
        OffHeapMap map = newMap(settings.blockCacheBytes() - EngineStack.filterBytes(ofStack));
        Engine stack = null;
        try {
            Dump dump = new Dump(place, folder);
            if (dump.isValid()) {
                load(dump, map, folder);
            }
            stack = EngineStack.open(keptOpen(map), disk.folder("stack"), ofStack);
            dump.invalidate();
            return new OffHeapEngine(stack, map, dump, disk);
        } catch (IOException | RuntimeException e) {
            try (disk;
                    map;
                    Engine _ = stack) {
                throw e;
            }
        }
    }

    /** Its limit is well above the planned memory: a batch that fails there would cost the node all its data. */
    private static OffHeapMap newMap(long plannedBytes) {
        long marginBytes = Math.min(plannedBytes / 3, MARGIN_BYTES + plannedBytes / 32);
        long inFlightBytes = Math.max(IN_FLIGHT_BYTES, plannedBytes / 2);
        return new OffHeapMap(plannedBytes + inFlightBytes, marginBytes + inFlightBytes, new SecureRandom().nextLong());
    }

    private static void load(Dump dump, OffHeapMap map, Path folder) throws IOException {
        try {
            dump.load(map);
        } catch (EngineException e) {
            throw new EngineException(
                    "the data that the last stop saved does not fit into the memory of this node. Start it with more "
                            + "--memory-mib, or delete " + folder + " to start empty",
                    e);
        }
        LOG.info("Loaded the {} MiB of data that the last stop saved.", map.usedBytes() >> 20);
    }

    private static Engine keptOpen(OffHeapMap map) {
        return new ForwardingEngine(map) {
            @Override
            public void close() {}
        };
    }

    @Override
    public @Nullable String whyFull() {
        String why = super.whyFull();
        return why == null ? null : why + "; delete keys, add nodes, or restart the node with more --memory-mib";
    }

    /** @throws EngineException when the data is not saved. All is closed even so */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        try (disk;
                map) {
            // This throws unless the map has all that was written.
            super.close();
            dump.save(map);
            LOG.info("Saved {} MiB of data for the next start.", map.usedBytes() >> 20);
        } catch (IOException | EngineException e) {
            throw new EngineException("the data is not saved, and the node will start empty: " + e.getMessage(), e);
        }
    }
}
