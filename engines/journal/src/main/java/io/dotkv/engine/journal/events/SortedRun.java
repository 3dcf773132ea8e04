package io.dotkv.engine.journal.events;

import static java.util.Arrays.compareUnsigned;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.engine.DamagedDataException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An immutable file of entries of one kind in the order of their keys. Its directory is on the heap, at about 130 bytes
 * for a section of up to 64 blocks. It is open while anybody holds it, also after it was deleted. Any thread.
 */
final class SortedRun {
    private final RunInfo info;
    private final RunFile file;
    private final List<RunSection> sections;
    private final RunFilter filter;
    private final boolean lacksFilter;
    private final long entries;
    private final AtomicInteger holders = new AtomicInteger(1);

    private SortedRun(RunInfo info, RunFile file, List<RunSection> sections, RunFilter filter) {
        this.info = info;
        this.file = file;
        this.sections = sections;
        this.filter = filter;
        this.lacksFilter = file.isDamaged();
        this.entries = sections.stream().mapToLong(RunSection::entries).sum();
    }

    /**
     * Reads directory and filter. The caller holds the run, and closes the file if there is none.
     *
     * @throws DamagedDataException when the directory is unreadable
     */
    static SortedRun open(EventKind kind, EventFolder folder, RunFile file, RunInfo info) throws IOException {
        byte[] directory = new byte[info.directoryBytes()];
        file.read(info.directoryAt(), MemorySegment.ofArray(directory));
        file.check(info.directoryAt(), MemorySegment.ofArray(directory), info.checksum());
        List<RunSection> sections = new ArrayList<>();
        int filterChecksum;
        try {
            ByteReader in = new ByteReader(directory);
            while (in.remaining() > Integer.BYTES) {
                sections.add(RunSection.read(
                        in, sections.isEmpty() ? 0 : sections.getLast().end()));
            }
            filterChecksum = in.readInt();
        } catch (MalformedException e) {
            throw file.damaged(info.directoryAt(), e);
        }
        RunFilter filter;
        try {
            filter = kind.hasFilter()
                    ? RunFilter.read(folder, file, sections, info.directoryAt(), filterChecksum)
                    : RunFilter.of(List.of(), null);
        } catch (DamagedDataException e) {
            filter = RunFilter.of(sections, null);
        }
        return new SortedRun(info, file, sections, filter);
    }

    RunInfo info() {
        return info;
    }

    RunFile file() {
        return file;
    }

    List<RunSection> sections() {
        return sections;
    }

    /** Only for a kind with filters. */
    RunFilter filter() {
        return filter;
    }

    /** Whether its Bloom filter is unreadable, so that each lookup reads the file. */
    boolean lacksFilter() {
        return lacksFilter;
    }

    long entries() {
        return entries;
    }

    /** The index of the first section that does not end before the key; their number when there is none. */
    int sectionFrom(byte[] key) {
        int low = 0;
        int high = sections.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareUnsigned(sections.get(middle).last(), key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Whether it may have a key of the range, by its directory. */
    boolean overlaps(byte[] from, byte[] to) {
        int index = sectionFrom(from);
        return index < sections.size() && compareUnsigned(sections.get(index).first(), to) < 0;
    }

    /** Only by somebody who holds it. */
    void retain() {
        holders.incrementAndGet();
    }

    void release() {
        if (holders.decrementAndGet() == 0) {
            filter.close();
            file.close();
        }
    }
}
