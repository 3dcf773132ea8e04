package io.dotkv.engine.journal.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.engine.journal.disk.SystemDisk;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.simulated.HeapEngine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What the event files cost a put, in CPU time of the thread, as the names grow: checkpoints of 12,800 puts over 64
 * partitions in two generations, whose log records are pruned some checkpoints later. Takes 70 bytes of disk a name.
 *
 * <pre>-Ddotkv.names=20000000 -Ddotkv.filterMib=32</pre>
 */
class EventFilesBenchmark {
    private static final int PARTITIONS = 64;
    private static final int PER_PARTITION = 200;
    private static final int PUTS = PARTITIONS * PER_PARTITION;
    private static final int LOG_CHECKPOINTS = 12;
    private static final int LOOKUPS = 300_000;
    private static final byte[] VALUE = new byte[34];

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<byte[]> known = new ArrayList<>();

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    @Test
    void costOfAPut(@TempDir Path folder) throws IOException {
        int checkpoints = Integer.getInteger("dotkv.names", 20_000_000) / PUTS;
        EventSettings settings = EventSettings.of((long) Integer.getInteger("dotkv.filterMib", 32) << 20);
        Engine behind = new ForwardingEngine(new HeapEngine()) {
            @Override
            public boolean isDurable() {
                return true;
            }
        };
        try (SystemDisk disk = SystemDisk.lock(folder)) {
            EventFiles files = EventFiles.open(behind, disk, settings);
            long writeNanos = 0;
            int reported = 0;
            for (int done = 1; done <= checkpoints; done++) {
                Engine.Batch batch = checkpoint(done, done <= checkpoints / 2 ? 1 : 2);
                long start = cpuNanos();
                files.write(batch, true);
                writeNanos += cpuNanos() - start;
                if (done == 1_000_000 / PUTS || done % (checkpoints / 3) == 0) {
                    System.out.printf(
                            Locale.ROOT,
                            "%,d names in %d files of %d MiB: writing %d ns a put; %s%n",
                            (long) done * PUTS,
                            disk.list().size(),
                            files.diskBytes() >> 20,
                            writeNanos / ((long) (done - reported) * PUTS),
                            reads(files, done));
                    writeNanos = 0;
                    reported = done;
                }
            }
            files.close();
            long start = cpuNanos();
            EventFiles.open(behind, disk, settings).close();
            System.out.printf(Locale.ROOT, "a start: %d ms%n", (cpuNanos() - start) / 1_000_000);
        }
    }

    private Engine.Batch checkpoint(int number, int generation) {
        Engine.Batch changes = new Engine.Batch();
        for (int partition = 0; partition < PARTITIONS && number > LOG_CHECKPOINTS; partition++) {
            changes.deleteRange(
                    log(partition, number - LOG_CHECKPOINTS, 0), log(partition, number - LOG_CHECKPOINTS + 1, 0));
        }
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (int each = 0; each < PER_PARTITION; each++) {
                changes.put(log(partition, number, each), VALUE);
            }
            long[] halves =
                    random.longs(PER_PARTITION, 0, Long.MAX_VALUE).sorted().toArray();
            for (long half : halves) {
                changes.put(name(partition, generation, half), VALUE);
            }
            known.add(name(partition, generation, halves[random.nextInt(PER_PARTITION)]));
        }
        return Engine.Batch.sorted(changes::applyTo);
    }

    private static byte[] log(int partition, int checkpoint, int event) {
        return EventRig.key(partition, EventRig.LOG, 1, (long) checkpoint * PER_PARTITION + event);
    }

    private static byte[] name(int partition, int generation, long half) {
        return ByteBuffer.allocate(23)
                .put(EventRig.key(partition, EventRig.NAME, generation, half))
                .putLong(~half)
                .array();
    }

    private String reads(EventFiles files, int checkpoint) {
        long absent = nanosEach(LOOKUPS, () -> {
            int partition = random.nextInt(PARTITIONS);
            long half = random.nextLong(Long.MAX_VALUE);
            return files.get(name(partition, 2, half)) == null && files.get(name(partition, 1, half)) == null;
        });
        long present = nanosEach(LOOKUPS / 20, () -> files.get(known.get(random.nextInt(known.size()))) != null);
        long recent = nanosEach(LOOKUPS / 20, () -> {
            int partition = random.nextInt(PARTITIONS);
            try (Cursor cursor = files.scan(log(partition, checkpoint, 100), log(partition, checkpoint, 101))) {
                return cursor.next() && !cursor.next();
            }
        });
        long reading = IntStream.range(0, LOOKUPS)
                .filter(each ->
                        files.getCached(name(each % PARTITIONS, 1 + each / PARTITIONS % 2, random.nextLong())) != null)
                .count();
        return String.format(
                Locale.ROOT,
                "a new name in two generations %d ns (%.1f %% read a file), a known one %d ns, a log record %d ns",
                absent,
                200.0 * reading / LOOKUPS,
                present,
                recent);
    }

    /** The least of three rounds. */
    private static long nanosEach(int count, Supplier<Boolean> isRight) {
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            int right = 0;
            long start = cpuNanos();
            for (int each = 0; each < count; each++) {
                right += isRight.get() ? 1 : 0;
            }
            least = Math.min(least, (cpuNanos() - start) / count);
            assertThat(right).isEqualTo(count);
        }
        return least;
    }
}
