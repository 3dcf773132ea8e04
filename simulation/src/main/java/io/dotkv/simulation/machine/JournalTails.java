package io.dotkv.simulation.machine;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import io.dotkv.engine.journal.lane.JournaledEngine;
import io.dotkv.kernel.ports.RandomSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.List;

/** Takes the end of the journal away, although it was synced, as a faulty disk or the check of a file system does. */
final class JournalTails {
    private JournalTails() {}

    /** From a random byte on, the newest segment is cut off or has zeros. All other files stay whole. */
    static void lose(Disk files, RandomSource random) {
        try {
            Disk folder = files.folder(JournaledEngine.FOLDER).folder("0");
            for (String name : folder.list()) {
                try (DiskFile file = folder.open(name)) {
                    file.sync();
                }
            }
            folder.sync();
            List<String> segments = folder.list().stream()
                    .filter(name -> name.endsWith(".journal"))
                    .toList();
            if (!segments.isEmpty()) {
                try (DiskFile newest = folder.open(segments.getLast())) {
                    cut(newest, random);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void cut(DiskFile segment, RandomSource random) throws IOException {
        int size = Math.toIntExact(segment.size());
        // The later part of a segment is often unused.
        int kept = random.nextInt(1 + random.nextInt(1 + size));
        if (random.nextInt(2) == 0) {
            segment.truncate(kept);
        } else {
            segment.write(kept, MemorySegment.ofArray(new byte[size - kept]));
        }
        segment.sync();
    }
}
