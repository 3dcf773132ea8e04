package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Random elements of a collection. The cost depends on the number of elements asked for, not on the size of the
 * collection. A collection can be scanned in the order of its elements' hashes, and a large one is sampled by
 * <i>seeks</i>: short scans that begin at a random hash.
 */
public final class Sampling {

    /** A collection of at most this size is always walked from its start, so all elements are equally likely. */
    private static final int WALKED_SIZE = 128;

    private static final int MOST_SEEKS = 64;

    /**
     * A seek to a random hash favours elements that follow a wide gap between hashes. Each seek therefore skips a
     * random number of elements below this bound.
     */
    private static final int MOST_SKIPPED = 16;

    private final SlotElements elements;
    private final SplittableRandom random;
    private final Allowance allowance = Allowance.ofReply();

    public Sampling(SlotElements elements, CommandId id) {
        this.elements = elements;
        this.random = new SplittableRandom(new SplittableRandom(id.high()).nextLong() ^ id.low());
    }

    /** Parses the count of {@code HRANDFIELD} or {@code ZRANDMEMBER}. Only {@code option} may follow the count. */
    public static long countBefore(String option, List<Bytes> words) {
        long count = Argument.signedCount(words.getFirst());
        if (words.size() > 2
                || (words.size() == 2 && !Argument.option(words.get(1)).equals(option))) {
            throw CommandException.syntax();
        }
        if (words.size() == 2 && Math.abs(count) > Long.MAX_VALUE / 2) {
            throw new CommandException("ERR value is out of range");
        }
        return count;
    }

    /** The name of one element, or nil. */
    public Reply oneName() {
        List<Element> picked = pick(1);
        return picked.isEmpty() ? Reply.NIL : Reply.of(picked.getFirst().name());
    }

    /**
     * Picks at most {@code count} different elements. A negative count picks exactly {@code -count} elements, which may
     * repeat.
     */
    public List<Element> pick(long count) {
        long size = elements.size();
        if (size == 0 || count == 0) {
            return List.of();
        }
        allowance.expect(count < 0 ? -count : Math.min(count, size));
        return count < 0 ? repeating((int) -count, size) : distinct((int) Math.min(count, size), size);
    }

    private List<Element> repeating(int count, long size) {
        long[] draws = random.longs(count, 0, size).toArray();
        long[] different = Arrays.stream(draws).sorted().distinct().toArray();
        List<Element> pool = distinct(different.length, size);
        if (pool.isEmpty()) {
            // The pool can be empty, because the size of a large collection includes elements that have just expired.
            return List.of();
        }
        return Arrays.stream(draws)
                .mapToObj(draw -> pool.get(Arrays.binarySearch(different, draw) % pool.size()))
                .toList();
    }

    private List<Element> distinct(int count, long size) {
        return size <= Math.max(WALKED_SIZE, 4L * count) ? byWalk(count, size) : bySeeks(count);
    }

    /** Selection sampling: Knuth, The Art of Computer Programming, 3.4.2, algorithm S. */
    private List<Element> byWalk(int count, long size) {
        List<Element> picked = new ArrayList<>();
        Iterator<Element> walk = elements.all().iterator();
        for (long left = size; picked.size() < count && left > 0 && walk.hasNext(); left--) {
            Element element = walk.next();
            if (random.nextLong(left) < count - picked.size()) {
                allowance.take(element.sizeBytes());
                picked.add(element);
            }
        }
        return picked;
    }

    /** Picks short runs of consecutive elements, each of which begins at a random hash. */
    private List<Element> bySeeks(int count) {
        LinkedHashMap<Bytes, Element> picked = new LinkedHashMap<>();
        int run = Math.ceilDiv(count, MOST_SEEKS);
        for (int seek = 0; seek < MOST_SEEKS && picked.size() < count; seek++) {
            int wanted = Math.min(count, picked.size() + run);
            int skipped = fill(picked, wanted, random.nextLong() >>> 1, random.nextInt(MOST_SKIPPED));
            if (picked.size() < wanted) {
                fill(picked, wanted, 0, skipped);
            }
        }
        return List.copyOf(picked.sequencedValues());
    }

    /**
     * Adds elements from a hash onwards to {@code picked}, after skipping some. Returns how many elements remain to be
     * skipped if the scan ends first.
     */
    private int fill(Map<Bytes, Element> picked, int wanted, long fromHash, int skipped) {
        int toSkip = skipped;
        for (Iterator<Element> scan = elements.scan(fromHash); picked.size() < wanted && scan.hasNext(); ) {
            Element element = scan.next();
            if (toSkip > 0) {
                toSkip--;
            } else if (picked.putIfAbsent(element.name(), element) == null) {
                allowance.take(element.sizeBytes());
            }
        }
        return toSkip;
    }
}
