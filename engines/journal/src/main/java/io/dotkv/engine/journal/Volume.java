package io.dotkv.engine.journal;

import com.google.common.collect.Streams;
import com.google.common.io.Files;
import io.dotkv.storage.api.provider.EngineSettings;
import java.io.File;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The disk space that an engine has at its start.
 *
 * @param bytes its own files and the free space, so without what other programs use
 */
public record Volume(long bytes) {
    private static final Logger LOG = LoggerFactory.getLogger(Volume.class);
    private static final int BYTES_PER_MEMTABLE_BYTE = 96;
    private static final long LEAST_MEMTABLE_BYTES = 2 << 20;

    /** @param place the folder of the engine, which need not exist */
    public static Volume of(Path place) {
        File existing = place.toAbsolutePath().toFile();
        long ownBytes = Streams.stream(Files.fileTraverser().breadthFirst(existing))
                .mapToLong(File::length)
                .sum();
        while (!existing.exists() && existing.getParentFile() != null) {
            existing = existing.getParentFile();
        }
        return new Volume(ownBytes + existing.getUsableSpace());
    }

    /** Limits the memtables. The journal, the files and the steps of compactions are multiples of their size. */
    public EngineSettings fit(EngineSettings settings) {
        long mostBytes = Math.max(LEAST_MEMTABLE_BYTES, bytes / BYTES_PER_MEMTABLE_BYTE);
        if (settings.memtableBytes() <= mostBytes) {
            return settings;
        }
        LOG.info(
                "The disk has {} MiB for the data, so the memtables take only {} MiB until the next start.",
                bytes >> 20,
                mostBytes >> 20);
        return settings.withMemtableBytes(mostBytes);
    }
}
