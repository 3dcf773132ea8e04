package io.dotkv.engine.log;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An open file of records. Any thread reads; only the writer changes the sizes. */
final class Segment {
    static final String SUFFIX = ".segment";

    private static final Pattern FILE = Pattern.compile("([0-9]{12})\\.(segment|hints)");

    final long number;
    final DiskFile file;

    volatile long bytes;
    volatile long hintBytes;

    /** Of the records that the index points to. */
    long liveBytes;

    /** How many {@link SegmentList}s in use have it; guarded by {@link Segments}. */
    int lists;

    Segment(Disk disk, long number) throws IOException {
        this.number = number;
        this.file = disk.open(name(number));
    }

    static String name(long number) {
        return String.format(Locale.ROOT, "%012d%s", number, SUFFIX);
    }

    static String hintsName(long number) {
        return String.format(Locale.ROOT, "%012d.hints", number);
    }

    /** The number in the name of a segment or a hint file. */
    static OptionalLong numberOf(String name) {
        Matcher matcher = FILE.matcher(name);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }

    /** The value of the put at this location; null when it cannot be read. */
    byte @Nullable [] value(Location location) {
        byte[] record = new byte[location.length()];
        try {
            file.read(location.offset(), MemorySegment.ofArray(record));
            return SegmentRecord.valueOf(record, location);
        } catch (IOException unreadable) {
            return null;
        }
    }

    /** Like {@link #value}, but null also when that would wait for the disk. */
    byte @Nullable [] cachedValue(Location location) {
        byte[] record = new byte[location.length()];
        return file.readCached(location.offset(), MemorySegment.ofArray(record))
                ? SegmentRecord.valueOf(record, location)
                : null;
    }
}
