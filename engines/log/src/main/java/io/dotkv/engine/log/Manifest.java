package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The numbers of the oldest and the newest segment. The log consists of these and all between, so a missing one shows.
 * Files with other numbers are what a crash left.
 */
record Manifest(long first, long last) {
    static final String NAME = "manifest";

    private static final Logger LOG = LoggerFactory.getLogger(Manifest.class);
    private static final String NEXT = "manifest.next";
    private static final int BYTES = 20;

    /** That of the folder; if there is no readable one, that of the segments which are there. */
    static Manifest read(Disk disk) throws IOException {
        List<String> names = disk.list();
        if (names.contains(NAME)) {
            DiskFile file = disk.open(NAME);
            try (file) {
                var _ = FileHeader.read(file);
                byte[] bytes = new byte[BYTES];
                file.read(FileHeader.BYTES, MemorySegment.ofArray(bytes));
                ByteReader numbers = ByteReader.checked(bytes);
                return new Manifest(numbers.readLong(), numbers.readLong());
            } catch (IOException | MalformedException e) {
                LOG.warn("The manifest in {} is unreadable, and is made anew: {}", disk, e.getMessage());
            }
        }
        LongSummaryStatistics numbers = names.stream()
                .filter(name -> name.endsWith(Segment.SUFFIX))
                .flatMapToLong(name -> Segment.numberOf(name).stream())
                .summaryStatistics();
        return numbers.getCount() == 0 ? new Manifest(1, 0) : new Manifest(numbers.getMin(), numbers.getMax());
    }

    /** Takes the place of the one before, durably. */
    void write(Disk disk) throws IOException {
        ByteWriter numbers = new ByteWriter(BYTES);
        numbers.writeLong(first);
        numbers.writeLong(last);
        numbers.writeChecksum();
        try (DiskFile file = disk.open(NEXT)) {
            FileHeader.write(file, 0);
            file.write(FileHeader.BYTES, MemorySegment.ofArray(numbers.toByteArray()));
            file.sync();
        }
        disk.rename(NEXT, NAME);
        disk.sync();
    }

    /** Deletes the segments and hint files that are no part of the log, durably. */
    void deleteOthers(Disk disk) throws IOException {
        // A process that was killed may have left this manifest without making it durable.
        disk.sync();
        for (String name : disk.list()) {
            if (Segment.numberOf(name).stream().anyMatch(number -> number < first || number > last)) {
                disk.delete(name);
            }
        }
        disk.sync();
    }
}
