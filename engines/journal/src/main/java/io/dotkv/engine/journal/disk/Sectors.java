package io.dotkv.engine.journal.disk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import io.dotkv.kernel.ports.RandomSource;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/** The content of a file of a {@link MemoryDisk}, and what the loss of power may leave of it. */
final class Sectors {
    private static final int SECTOR_BYTES = 512;
    private static final byte[] ZEROS = new byte[SECTOR_BYTES];

    /** Whole sectors; zeros from {@link #size} on. */
    private byte[] bytes = new byte[0];

    private int size;

    /** By the number of an unsynced sector: its earlier versions, the durable one first. */
    private final NavigableMap<Integer, List<byte[]>> earlier = new TreeMap<>();

    /* The sizes that the loss of power may leave. */
    private int leastSize;
    private int mostSize;

    int size() {
        return size;
    }

    Sectors copy() {
        Sectors copy = new Sectors();
        copy.bytes = bytes.clone();
        copy.size = size;
        copy.leastSize = leastSize;
        copy.mostSize = mostSize;
        earlier.forEach((sector, versions) -> copy.earlier.put(sector, new ArrayList<>(versions)));
        return copy;
    }

    /** False when the file ends before. */
    boolean read(long position, MemorySegment into) {
        if (into.byteSize() == 0) {
            return true;
        }
        if (position + into.byteSize() > size) {
            return false;
        }
        MemorySegment.copy(bytes, (int) position, into, JAVA_BYTE, 0, (int) into.byteSize());
        return true;
    }

    void write(int position, MemorySegment from) {
        int end = position + (int) from.byteSize();
        if (end == position) {
            return;
        }
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.ceilDiv(Math.max(end, 2 * bytes.length), SECTOR_BYTES) * SECTOR_BYTES);
        }
        remember(position, end);
        MemorySegment.copy(from, JAVA_BYTE, 0, bytes, position, end - position);
        size = Math.max(size, end);
        mostSize = Math.max(mostSize, size);
    }

    void truncate(int newSize) {
        if (newSize < size) {
            remember(newSize, size);
            Arrays.fill(bytes, newSize, size, (byte) 0);
            size = newSize;
            leastSize = Math.min(leastSize, size);
        }
    }

    private void remember(int from, int to) {
        for (int at = from - from % SECTOR_BYTES; at < to; at += SECTOR_BYTES) {
            earlier.computeIfAbsent(at / SECTOR_BYTES, _ -> new ArrayList<>(2))
                    .add(at >= size ? ZEROS : Arrays.copyOfRange(bytes, at, at + SECTOR_BYTES));
        }
    }

    void sync() {
        earlier.clear();
        leastSize = size;
        mostSize = size;
    }

    /** Syncs whole sectors, and no others. */
    void sync(int from, int to) {
        earlier.subMap(from / SECTOR_BYTES, to / SECTOR_BYTES).clear();
        leastSize = Math.max(leastSize, to);
    }

    void flip(int position) {
        bytes[Objects.checkIndex(position, size)] ^= (byte) 0x5a;
    }

    /** Nothing, all, half or most of the sectors stay: each of these finds other faults. */
    void losePower(RandomSource random) {
        if (earlier.isEmpty() && leastSize == mostSize) {
            return;
        }
        int kind = random.nextInt(5);
        earlier.forEach((sector, versions) -> {
            if (kind == 0 || (kind > 1 && random.nextInt(kind == 2 ? 2 : 8) == 0)) {
                byte[] version = versions.get(kind == 0 ? 0 : random.nextInt(versions.size()));
                System.arraycopy(version, 0, bytes, sector * SECTOR_BYTES, SECTOR_BYTES);
            }
        });
        size = switch (random.nextInt(5)) {
            case 0 -> leastSize;
            case 1 -> mostSize;
            case 2 -> leastSize + random.nextInt(mostSize - leastSize + 1);
            default -> size;
        };
        Arrays.fill(bytes, size, mostSize, (byte) 0);
        sync();
    }
}
