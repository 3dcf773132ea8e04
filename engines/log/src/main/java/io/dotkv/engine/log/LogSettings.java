package io.dotkv.engine.log;

/**
 * The sizes of a {@link LogEngine}.
 *
 * @param segmentBytes a segment is sealed at this size, or at a larger one when there would be too many. Larger ones
 *     need more free space for merging, and a longer start after a crash. Default 16 MiB
 * @param maxOpenFiles bounds the number of segments, which are all open
 * @param stepBytes how much of a segment one step of merging reads, while writes wait. Default 512 KiB
 * @param runEntries how many hints are sorted in the heap at a time; fewer make a slower start. Default 65,536
 * @param reserveBytes the disk counts as full when less than this and the largest segment is free. Default 256 MiB
 */
public record LogSettings(long segmentBytes, int maxOpenFiles, int stepBytes, int runEntries, long reserveBytes) {
    public LogSettings {
        if (segmentBytes < 1 || maxOpenFiles < 1 || stepBytes < 1 || runEntries < 1 || reserveBytes < 0) {
            throw new IllegalArgumentException("the sizes of a log engine must be positive");
        }
    }

    /** The defaults. */
    public static LogSettings of(int maxOpenFiles) {
        // Segments grow with the log, so more files would gain nothing.
        return new LogSettings(16L << 20, Math.min(maxOpenFiles, 512), 512 << 10, 1 << 16, 256L << 20);
    }

    /** With smaller segments and less reserve on a small volume. The reserve takes the memtables and their journal. */
    LogSettings within(long volumeBytes, long memtableBytes) {
        return new LogSettings(
                Math.min(segmentBytes, Math.max(1 << 20, volumeBytes / 64)),
                maxOpenFiles,
                stepBytes,
                runEntries,
                Math.max(Math.min(reserveBytes, volumeBytes / 8), 3 * memtableBytes));
    }

    /** The size at which a segment of a log of this size is sealed. */
    long segmentBytesIn(long logBytes) {
        return Math.max(segmentBytes, logBytes / Math.clamp(maxOpenFiles / 16, 2, 32));
    }

    /** More segments than these are merged, also without garbage. Each has two descriptors, at a start three. */
    int maxSegments() {
        return Math.max(6, maxOpenFiles / 3);
    }

    /** Less garbage than this is not worth a merge. */
    long minGarbageBytes() {
        return segmentBytes / 4;
    }
}
