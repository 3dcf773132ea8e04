package io.dotkv.engine.rocksdb;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rocksdb.CompactionOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;

/**
 * Compacts in steps that fit a {@linkplain DiskRoom#isTight tight} disk. RocksDB's own smallest step is all of level 0,
 * or one file of another level, with all that they overlap below. A small file of tombstones can overlap everything.
 *
 * <p>So a step here takes only the oldest files of level 0, and puts them into an empty level if the next one is too
 * large. A file of another level that overlaps too much is first cut into pieces. RocksDB checks that each step keeps
 * the order of versions. One thread at a time.
 */
final class CompactionSteps {
    /** A step cannot be broken off, so it takes no more files than this unless it must. */
    private static final int USUAL_FILES = 6;

    private static final int PIECES = 4;

    /** Files are cut between blocks. One with so few bytes may have a single block, and is cut at each key. */
    private static final long TINY_BYTES = 8 << 10;

    enum Progress {
        STEPPED,
        /** Another compaction has the files or the room. */
        BUSY,
        NO_ROOM,
        DONE
    }

    /** Work that consists of steps. */
    interface Stepwise {
        Progress step() throws RocksDBException;
    }

    private final RocksDB db;
    private final Options options;
    private final DiskRoom room;

    CompactionSteps(RocksDB db, Options options, DiskRoom room) {
        this.db = db;
        this.options = options;
        this.room = room;
    }

    /** Brings all that was written until now into the last level, and writes each file of that level anew. */
    Stepwise ofEverything() throws RocksDBException {
        long sequence = db.getLatestSequenceNumber();
        try (FlushOptions atOnce = new FlushOptions().setAllowWriteStall(true)) {
            db.flush(atOnce);
        }
        Set<String> old = db.getLiveFilesMetaData().stream()
                .map(SstFileMetaData::fileName)
                .collect(Collectors.toSet());
        return () -> {
            List<List<SstFileMetaData>> levels = levels();
            return step(
                    levels,
                    level -> file -> level == levels.size() - 1
                            ? old.contains(file.fileName())
                            : file.smallestSeqno() <= sequence || isCrowded(levels, level));
        };
    }

    /** Takes a step where one of RocksDB would not fit. RocksDB would try that one for ever, and stop all writes. */
    Progress unblock() throws RocksDBException {
        List<List<SstFileMetaData>> levels = levels();
        long roomBytes = room.compactionBytes();
        boolean isBlocked = weight(levels.getFirst(), levels.get(below(levels, 0))) > roomBytes;
        return step(
                levels,
                level -> file -> (isBlocked && isCrowded(levels, level))
                        || (level > 0
                                && level < levels.size() - 1
                                && weight(List.of(file), levels.get(level + 1)) > roomBytes));
    }

    /** When level 0 has many files, level 1 may have to make way for them. */
    private boolean isCrowded(List<List<SstFileMetaData>> levels, int level) {
        return level <= 1
                && (levels.getFirst().size() >= options.level0FileNumCompactionTrigger()
                        || bytesOf(levels.getFirst()) >= options.maxBytesForLevelBase());
    }

    private Progress step(List<List<SstFileMetaData>> levels, IntFunction<Predicate<SstFileMetaData>> dueIn)
            throws RocksDBException {
        Progress progress = Progress.DONE;
        for (int level = 0; level < levels.size(); level++) {
            List<SstFileMetaData> files = levels.get(level);
            Predicate<SstFileMetaData> isDue = dueIn.apply(level);
            for (int index = 0; index < files.size(); index++) {
                // The last level is not written anew while the tombstones for it are stuck above.
                if (isDue.test(files.get(index)) && (level < levels.size() - 1 || progress == Progress.DONE)) {
                    progress = level == 0 ? sinkOldest(levels) : sink(levels, level, index);
                    if (progress != Progress.NO_ROOM) {
                        return progress;
                    }
                }
            }
        }
        boolean isRoomTaken = levels.stream().flatMap(List::stream).anyMatch(SstFileMetaData::beingCompacted);
        return progress == Progress.NO_ROOM && isRoomTaken ? Progress.BUSY : progress;
    }

    private Progress sinkOldest(List<List<SstFileMetaData>> levels) throws RocksDBException {
        List<SstFileMetaData> files = fitting(levels.getFirst().reversed(), List.of());
        int next = below(levels, 0);
        int target = fits(weight(files, levels.get(next))) ? next : next - 1;
        return target > 0 && fits(bytesOf(files)) ? compact(files, target, fileBytes(), 0) : Progress.NO_ROOM;
    }

    private Progress sink(List<List<SstFileMetaData>> levels, int level, int index) throws RocksDBException {
        int next = below(levels, level);
        List<SstFileMetaData> lower = next == level ? List.of() : levels.get(next);
        List<SstFileMetaData> files =
                fitting(levels.get(level).subList(index, levels.get(level).size()), lower);
        if (fits(weight(files, lower))) {
            return compact(files, next, fileBytes(), 0);
        }
        SstFileMetaData file = files.getFirst();
        List<SstFileMetaData> overlapped = overlapped(files, lower);
        long droppedBytes = droppedBytes(file, overlapped);
        if (fits(weight(files, lower) - droppedBytes)) {
            return compact(files, next, fileBytes(), droppedBytes);
        }
        // No piece could go anywhere if a single file below is too large.
        if (!fits(file.size()) || !overlapped.stream().allMatch(each -> fits(each.size() + fileBytes() / PIECES))) {
            return Progress.NO_ROOM;
        }
        return cut(file, level);
    }

    /** A file of one key or one deleted range stays whole. */
    private Progress cut(SstFileMetaData file, int level) throws RocksDBException {
        Progress progress = compact(List.of(file), level, file.size() <= TINY_BYTES ? 0 : file.size() / PIECES, 0);
        boolean isWhole = overlapped(List.of(file), levels().get(level)).size() == 1;
        return progress == Progress.STEPPED && isWhole ? Progress.NO_ROOM : progress;
    }

    /** The first file, and as many of the following ones as make a usual step. */
    private List<SstFileMetaData> fitting(List<SstFileMetaData> files, List<SstFileMetaData> lower) {
        long usualBytes = Math.max(USUAL_FILES * fileBytes(), weight(files.subList(0, 1), lower) + fileBytes());
        long mostBytes = Math.min(usualBytes, room.compactionBytes());
        int count = 1;
        while (count < files.size() && weight(files.subList(0, count + 1), lower) <= mostBytes) {
            count++;
        }
        return files.subList(0, count);
    }

    /** Of the lower files that lie within a deleted range, such as that of a partition that has left. */
    private long droppedBytes(SstFileMetaData upper, List<SstFileMetaData> lower) throws RocksDBException {
        boolean isSeen = db.getLongProperty("rocksdb.num-snapshots") > 0
                && db.getLongProperty("rocksdb.oldest-snapshot-sequence") < upper.largestSeqno();
        long bytes = 0;
        for (SstFileMetaData file : lower) {
            bytes += !isSeen && isInDeletedRange(file) ? file.size() : 0;
        }
        return bytes;
    }

    /** A cursor jumps over a deleted range, and gives up at tombstones of single keys. */
    private boolean isInDeletedRange(SstFileMetaData file) throws RocksDBException {
        try (Slice end = new Slice(Arrays.copyOf(file.largestKey(), file.largestKey().length + 1));
                ReadOptions within = new ReadOptions().setIterateUpperBound(end).setMaxSkippableInternalKeys(1);
                RocksIterator keys = db.newIterator(within)) {
            keys.seek(file.smallestKey());
            keys.status();
            return !keys.isValid();
        } catch (RocksDBException e) {
            if (RocksFailures.codeOf(e) != Status.Code.Incomplete) {
                throw e;
            }
            return false;
        }
    }

    private Progress compact(List<SstFileMetaData> files, int level, long pieceBytes, long droppedBytes)
            throws RocksDBException {
        try (CompactionOptions step = new CompactionOptions()
                .setCompression(options.compressionType())
                .setOutputFileSizeLimit(pieceBytes)) {
            room.expectDropped(droppedBytes);
            db.compactFiles(step, files.stream().map(SstFileMetaData::fileName).toList(), level, 0, null);
            return Progress.STEPPED;
        } catch (RocksDBException e) {
            if (!RocksFailures.isPostponed(e)) {
                throw e;
            }
            return Progress.BUSY;
        } finally {
            room.expectDropped(0);
        }
    }

    private boolean fits(long bytes) {
        return bytes <= room.compactionBytes();
    }

    private long fileBytes() {
        return options.targetFileSizeBase();
    }

    /** The files of level 0 with the newest first, and those of the others in the order of their keys. */
    private List<List<SstFileMetaData>> levels() {
        return db.getColumnFamilyMetaData().levels().stream()
                .map(LevelMetaData::files)
                .toList();
    }

    /** The next level that has files, or else the last. */
    private static int below(List<List<SstFileMetaData>> levels, int level) {
        return IntStream.range(level + 1, levels.size())
                .filter(next -> !levels.get(next).isEmpty())
                .findFirst()
                .orElse(levels.size() - 1);
    }

    private static long weight(List<SstFileMetaData> files, List<SstFileMetaData> lower) {
        return bytesOf(files) + bytesOf(overlapped(files, lower));
    }

    private static List<SstFileMetaData> overlapped(List<SstFileMetaData> files, List<SstFileMetaData> lower) {
        return lower.stream()
                .dropWhile(each -> files.stream().allMatch(file -> isBefore(each, file)))
                .takeWhile(each -> !files.stream().allMatch(file -> isBefore(file, each)))
                .toList();
    }

    private static boolean isBefore(SstFileMetaData first, SstFileMetaData second) {
        return Arrays.compareUnsigned(first.largestKey(), second.smallestKey()) < 0;
    }

    private static long bytesOf(List<SstFileMetaData> files) {
        return files.stream().mapToLong(SstFileMetaData::size).sum();
    }
}
