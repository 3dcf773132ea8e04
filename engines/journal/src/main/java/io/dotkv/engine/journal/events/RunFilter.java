package io.dotkv.engine.journal.events;

import io.dotkv.storage.api.engine.DamagedDataException;
import java.io.IOException;
import java.util.List;

/**
 * Tells whether a run may have a key: first by a small set of bits for its groups, which spares the cache miss in runs
 * of other generations and partitions, then by its Bloom filter. Any thread.
 */
final class RunFilter implements AutoCloseable {
    private static final int GROUPS_PER_WORD = 4;

    private final long[] groups;
    private final BloomFilter bloom;
    private final Runnable release;

    private RunFilter(List<RunSection> sections, BloomFilter bloom, Runnable release) {
        long[] hashes = sections.stream()
                .mapToLong(section -> groupHash(section.first()))
                .distinct()
                .toArray();
        this.groups = new long[Integer.highestOneBit(hashes.length / GROUPS_PER_WORD + 1) * 2];
        for (long hash : hashes) {
            groups[wordOf(hash)] |= 1L << hash;
        }
        this.bloom = bloom;
        this.release = release;
    }

    /** Lets every key of the run's groups pass. */
    static RunFilter without(List<RunSection> sections) {
        return new RunFilter(sections, BloomFilter.ALWAYS, () -> {});
    }

    /** Reads the Bloom filter between the last section and the directory, or maps it when its share is used up. */
    static RunFilter read(EventFolder folder, RunFile file, List<RunSection> sections, long end, int checksum)
            throws IOException {
        long position = RunWriter.filterAt(sections.getLast().end());
        long bytes = end - position;
        file.checkRange(position, bytes, checksum);
        boolean isCopied = folder.takeFilterBytes(bytes);
        FilterMemory memory = isCopied ? new FilterMemory(bytes) : FilterMemory.mapped(file, position, bytes);
        RunFilter filter = new RunFilter(sections, new BloomFilter(memory.segment()), () -> {
            memory.close();
            folder.returnFilterBytes(isCopied ? bytes : 0);
        });
        if (isCopied) {
            try {
                file.read(position, memory.segment());
            } catch (DamagedDataException e) {
                filter.close();
                throw e;
            }
        }
        return filter;
    }

    static long groupHash(byte[] key) {
        return BloomFilter.hash(key, 0, EventKind.NAMES.groupBytes(key.length));
    }

    private int wordOf(long groupHash) {
        return (int) (groupHash >>> 32) & (groups.length - 1);
    }

    boolean mayContain(long groupHash, BloomFilter.Probe key) {
        return (groups[wordOf(groupHash)] & 1L << groupHash) != 0 && bloom.mayContain(key);
    }

    @Override
    public void close() {
        release.run();
    }
}
