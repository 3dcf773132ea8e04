package io.dotkv.engine.journal.events;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What tells whether a run may have a key.
 *
 * @param groups the hashes of the groups that it has
 * @param memory of the Bloom filter; null when it lets every key pass
 */
@SuppressWarnings("ArrayRecordComponent")
record RunFilter(int[] groups, @Nullable FilterMemory memory) implements AutoCloseable {
    static RunFilter of(List<RunSection> sections, @Nullable FilterMemory memory) {
        return new RunFilter(
                sections.stream()
                        .mapToInt(section -> FilterTable.groupOf(section.first()))
                        .distinct()
                        .toArray(),
                memory);
    }

    /** Reads the Bloom filter between the last section and the directory. */
    static RunFilter read(EventFolder folder, RunFile file, List<RunSection> sections, long end, int checksum)
            throws IOException {
        long position = RunWriter.filterAt(sections.getLast().end());
        file.checkRange(position, end - position, checksum);
        return of(sections, FilterMemory.of(folder, file, position, end - position));
    }

    BloomFilter bloom() {
        return memory == null ? BloomFilter.ALWAYS : BloomFilter.in(memory.segment());
    }

    @Override
    public void close() {
        if (memory != null) {
            memory.close();
        }
    }
}
