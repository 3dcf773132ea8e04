package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The size of the records that the index points to: of each segment, of all, and of the keys that share their first two
 * bytes, which are those of a partition. One thread writes; any thread reads.
 */
final class LiveBytes {
    private final NavigableMap<Integer, long[]> byPrefix = new TreeMap<>();
    private int lastPrefix = -1;
    private long[] last = new long[1];
    private long total;

    /** @param bytes negative for a record that is no longer live */
    synchronized void add(Segment segment, byte[] key, int bytes) {
        if (prefixOf(key) != lastPrefix) {
            lastPrefix = prefixOf(key);
            last = byPrefix.computeIfAbsent(lastPrefix, _ -> new long[1]);
        }
        last[0] += bytes;
        total += bytes;
        segment.liveBytes += bytes;
    }

    synchronized long total() {
        return total;
    }

    /** Of a part of a partition, it takes the share that the part has in the index. */
    long within(byte[] from, byte[] to, Engine index) {
        if (Arrays.compareUnsigned(from, to) >= 0) {
            return 0;
        }
        long bytes = 0;
        for (Map.Entry<Integer, Long> each : between(prefixOf(from), prefixOf(to))) {
            byte[] start = startOf(each.getKey());
            byte[] end = startOf(each.getKey() + 1);
            byte[] lower = Arrays.compareUnsigned(from, start) > 0 ? from : start;
            byte[] upper = Arrays.compareUnsigned(to, end) < 0 ? to : end;
            double part = Arrays.compareUnsigned(lower, upper) < 0 ? (double) index.bytesWithin(lower, upper) : 0;
            bytes += Math.round(each.getValue() * Math.min(1, part / Math.max(1, index.bytesWithin(start, end))));
        }
        return bytes;
    }

    private synchronized Iterable<Map.Entry<Integer, Long>> between(int first, int lastOne) {
        Stream<Map.Entry<Integer, long[]>> entries = byPrefix.subMap(first, true, lastOne, true).entrySet().stream();
        return entries.map(each -> Map.entry(each.getKey(), each.getValue()[0])).toList();
    }

    /** A shorter key counts as if zeros followed. */
    static int prefixOf(byte[] key) {
        return (key.length > 0 ? (key[0] & 0xff) << 8 : 0) | (key.length > 1 ? key[1] & 0xff : 0);
    }

    private static byte[] startOf(int prefix) {
        return prefix > 0xffff ? RebuildKeys.endOfStorage() : new byte[] {(byte) (prefix >> 8), (byte) prefix};
    }
}
