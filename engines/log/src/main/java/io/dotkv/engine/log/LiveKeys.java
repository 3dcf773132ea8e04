package io.dotkv.engine.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The keys that have a value according to some hint files, each once and in ascending order. It merges all runs, so an
 * index that is filled from it never holds an overwritten or a deleted key. One thread at a time.
 *
 * <p>The runs meet in a tree of losers (Knuth, TAOCP 5.4.1), which takes one comparison a level for each hint.
 */
final class LiveKeys {
    private final List<HintFile.Run> runs = new ArrayList<>();
    private final @Nullable SegmentRecord[] heads;

    /** The first eight bytes of the key of each head, which decide most comparisons. */
    private final long[] prefixes;

    /** The run that lost at each inner node; at 0 the winner. */
    private final int[] losers;

    /** Deleted ranges that begin at or before the present key, the newest first. */
    private final PriorityQueue<SegmentRecord> ranges =
            new PriorityQueue<>(Comparator.comparing(SegmentRecord::location).reversed());

    private byte @Nullable [] decided;

    LiveKeys(List<HintFile> files) throws IOException {
        files.forEach(file -> runs.addAll(file.runs()));
        heads = new SegmentRecord[Math.max(1, runs.size())];
        prefixes = new long[heads.length];
        losers = new int[heads.length];
        for (int run = 0; run < runs.size(); run++) {
            advance(run);
        }
        losers[0] = winnerOf(1);
    }

    /** The hint of the next key; null at the end. */
    @Nullable
    SegmentRecord next() throws IOException {
        for (SegmentRecord hint = take(); hint != null; hint = take()) {
            if (hint.kind() == RecordKind.DELETE_RANGE) {
                ranges.add(hint);
            } else if (!Arrays.equals(hint.key(), decided)) {
                decided = hint.key();
                if (hint.kind().isIndexed() && !isInNewerRange(hint)) {
                    return hint;
                }
            }
        }
        return null;
    }

    private boolean isInNewerRange(SegmentRecord hint) {
        for (SegmentRecord range = ranges.peek(); range != null; range = ranges.peek()) {
            if (Arrays.compareUnsigned(hint.key(), range.value()) < 0) {
                return range.location().compareTo(hint.location()) > 0;
            }
            ranges.remove();
        }
        return false;
    }

    private @Nullable SegmentRecord take() throws IOException {
        int winner = losers[0];
        SegmentRecord hint = heads[winner];
        if (hint != null) {
            advance(winner);
            for (int node = (winner + heads.length) / 2; node > 0; node /= 2) {
                winner = play(node, winner, losers[node]);
            }
            losers[0] = winner;
        }
        return hint;
    }

    private int winnerOf(int node) {
        return node >= heads.length ? node - heads.length : play(node, winnerOf(2 * node), winnerOf(2 * node + 1));
    }

    private int play(int node, int one, int other) {
        boolean wins = precedes(one, other);
        losers[node] = wins ? other : one;
        return wins ? one : other;
    }

    private boolean precedes(int one, int other) {
        if (prefixes[one] != prefixes[other]) {
            return Long.compareUnsigned(prefixes[one], prefixes[other]) < 0;
        }
        SegmentRecord first = heads[one];
        SegmentRecord second = heads[other];
        return second == null || (first != null && HintFile.compare(first, second) < 0);
    }

    private void advance(int run) throws IOException {
        SegmentRecord head = runs.get(run).next();
        heads[run] = head;
        long prefix = -1;
        for (int at = 0; head != null && at < Long.BYTES; at++) {
            prefix = (prefix << 8) | (at < head.key().length ? head.key()[at] & 0xff : 0);
        }
        prefixes[run] = prefix;
    }
}
