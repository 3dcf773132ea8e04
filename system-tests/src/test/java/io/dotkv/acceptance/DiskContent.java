package io.dotkv.acceptance;

import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.provider.EngineProvider;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * What lies in the files of a storage that is stopped, entry by entry, counted by kind: the third byte of an entry's
 * key, as {@code EngineKeys} of the storage layer says.
 */
final class DiskContent {
    static final int ROW = 1;
    static final int LOG = 2;
    static final int RESIDUAL = 5;
    static final int WRITE = 10;

    private final Map<Integer, Long> entries = new TreeMap<>();
    private final Map<Integer, Long> bytes = new TreeMap<>();

    private DiskContent() {}

    static DiskContent of(Path folder, RunningNode stopped) {
        DiskContent content = new DiskContent();
        Path files = folder.resolve(stopped.name()).resolve("storage/rocksdb");
        try (Engine engine = EngineProvider.named("rocksdb")
                        .orElseThrow()
                        .openExisting(files)
                        .orElseThrow();
                Cursor entry = engine.scan(new byte[0], RebuildKeys.endOfStorage())) {
            while (entry.next()) {
                int kind = entry.key()[2];
                content.entries.merge(kind, 1L, Long::sum);
                content.bytes.merge(kind, (long) entry.key().length + entry.value().length, Long::sum);
            }
        }
        return content;
    }

    long entries(int kind) {
        return entries.getOrDefault(kind, 0L);
    }

    long entries() {
        return entries.values().stream().mapToLong(Long::longValue).sum();
    }

    long bytes(int kind) {
        return bytes.getOrDefault(kind, 0L);
    }

    long bytes() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Bytes of everything but rows. */
    @Override
    public String toString() {
        return "entries by kind " + entries + ", bytes by kind " + bytes;
    }
}
