package io.dotkv.engine.journal.events;

import com.google.common.primitives.Ints;
import io.dotkv.kernel.encoding.ByteWriter;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Writes a new run from entries in ascending order: its sections, its filter, its directory. One thread. */
final class RunWriter {
    private static final int SECTION_BLOCKS = 64;

    private final EventKind kind;
    private final int blockBytes;
    private final RunFile file;
    private final BlockBuffer blocks = new BlockBuffer();
    private final BlockBuffer index = new BlockBuffer();
    private final RunBlock indexEntry = new RunBlock();
    private final ByteWriter directory = new ByteWriter(256);
    private @Nullable FilterMemory filter;
    private long[] hashes = new long[16];
    private int hashCount;
    private byte[] first = new byte[0];
    private int sectionEntries;
    private int sectionBlocks;

    /** @param maxEntries at most so many will come; 0 when that is not known, and their hashes wait on the heap */
    RunWriter(EventKind kind, int blockBytes, RunFile file, long maxEntries) {
        this.kind = kind;
        this.blockBytes = blockBytes;
        this.file = file;
        this.filter = kind.hasFilter() && maxEntries > 0 ? FilterMemory.zeros(BloomFilter.bytesFor(maxEntries)) : null;
    }

    RunFile file() {
        return file;
    }

    boolean isEmpty() {
        return first.length == 0;
    }

    void add(RunBlock entry) throws IOException {
        if (sectionEntries > 0 && (sectionBlocks == SECTION_BLOCKS || !entry.isInGroupOf(first, kind))) {
            endSection();
        }
        if (sectionEntries++ == 0) {
            first = entry.key();
        }
        blocks.add(entry);
        if (blocks.openBlockBytes() >= blockBytes) {
            endBlock();
        }
        if (kind.hasFilter()) {
            hashes = hashCount == hashes.length ? Arrays.copyOf(hashes, 2 * hashCount) : hashes;
            hashes[hashCount++] = entry.keyHash();
        }
    }

    private void endBlock() {
        int size = blocks.endBlock(file, file.appendedBytes());
        index.add(indexEntry.holding(blocks.lastKey(), Ints.toByteArray(size)));
        sectionBlocks++;
    }

    private void endSection() throws IOException {
        if (blocks.openBlockBytes() > 0) {
            endBlock();
        }
        long position = file.appendedBytes();
        int size = blocks.appendTo(file);
        byte[] last = index.lastKey();
        int indexBytes = 0;
        if (sectionBlocks > 1) {
            indexBytes = index.endBlock(file, file.appendedBytes());
            index.appendTo(file);
        }
        index.clear();
        new RunSection(first, last, position, size, indexBytes, sectionEntries).writeTo(directory);
        sectionEntries = 0;
        sectionBlocks = 0;
        if (filter != null) {
            addHashesTo(filter);
        }
    }

    /** Many at once, so that their cache misses overlap. */
    private void addHashesTo(FilterMemory memory) {
        BloomFilter bloom = BloomFilter.in(memory.segment());
        for (int each = 0; each < hashCount; each++) {
            bloom.add(BloomFilter.Probe.of(hashes[each]));
        }
        hashCount = 0;
    }

    /** Ends a run that is not empty, durably but for its name. */
    RunInfo finish(int level, long sequence) throws IOException {
        endSection();
        int filterChecksum = 0;
        if (kind.hasFilter()) {
            filter = filter == null ? FilterMemory.zeros(BloomFilter.bytesFor(hashCount)) : filter;
            addHashesTo(filter);
            file.append(MemorySegment.ofArray(new byte[(int) (filterAt(file.appendedBytes()) - file.appendedBytes())]));
            filterChecksum = file.checksum(file.appendedBytes(), filter.segment());
            file.append(filter.segment());
            releaseFilter();
        }
        directory.writeInt(filterChecksum);
        MemorySegment encoded = MemorySegment.ofArray(directory.toByteArray());
        long at = file.appendedBytes();
        file.append(encoded);
        file.syncIfDurable();
        return new RunInfo(file.number(), level, sequence, at, (int) encoded.byteSize(), file.checksum(at, encoded));
    }

    /** Aligned, so that no block of a mapped filter lies in two cache lines. */
    static long filterAt(long sectionsEnd) {
        return Math.ceilDiv(sectionsEnd, BloomFilter.BLOCK_BYTES) * BloomFilter.BLOCK_BYTES;
    }

    private void releaseFilter() {
        if (filter != null) {
            filter.close();
            filter = null;
        }
    }

    void abandon() {
        releaseFilter();
        file.close();
    }
}
