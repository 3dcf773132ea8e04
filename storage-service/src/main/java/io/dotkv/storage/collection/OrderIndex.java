package io.dotkv.storage.collection;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.collections.Range;
import io.dotkv.kernel.collections.StreamRecords;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a large sorted set, list or stream in their order, or the {@linkplain FieldExpiry expiring fields} of
 * a hash. An entry maps an element's sort key, its <i>order</i>, to the hash of its name, its <i>digest</i>. The
 * <i>rank</i> of an entry is the number of entries before it.
 */
final class OrderIndex {

    private static final int BOUND_BYTES = 64;
    private static final int MAX_ORDER_BYTES = Element.MAX_RANK_BYTES + Element.MAX_SORTED_NAME_BYTES;

    /**
     * A search for a rank walks over the entries. After this many steps it refuses its command, so that the shard can
     * do other work. The search has saved ranks in {@link #samples} on its way, so a retry continues from there.
     */
    private static final int MAX_STEPS = 250_000;

    /** An entry counts as one more step for each this many bytes of its key. */
    private static final int STEP_BYTES = 256;

    private final Bytes prefix;
    private final boolean isOfStream;
    private final boolean hasPops;
    private final IndexHeader header;
    private final KnownGaps gaps;
    private final Overlay entries;
    private final RankSamples samples = new RankSamples();
    private final EntriesAhead afterFirst = new EntriesAhead(Comparator.naturalOrder());
    private final EntriesAhead beforeLast = new EntriesAhead(Comparator.reverseOrder());

    /**
     * The first and last entry; null if unknown, or if the order has {@link #BOUND_BYTES} or more. A walk begins with
     * them without a read of the engine.
     */
    private Overlay.@Nullable Entry first;

    private Overlay.@Nullable Entry last;

    /**
     * As {@link #last}, for the range {@link StreamRecords#ENTRIES}, which holds what {@code XADD} has added. The index
     * of a stream also has other records, such as its consumer groups, and these sort after that range.
     */
    private Overlay.@Nullable Entry lastOfEntries;

    OrderIndex(byte[] prefix, Kind kind, IndexHeader header, KnownGaps gaps) {
        this.isOfStream = kind == Kind.STREAM;
        this.hasPops = kind == Kind.LIST || kind == Kind.SORTED_SET;
        this.gaps = gaps;
        this.entries = new Overlay(gaps);
        this.prefix = Bytes.wrap(prefix);
        this.header = header;
    }

    void add(Bytes order, Bytes digest) {
        Overlay.Entry entry = entryOf(order, digest);
        entries.put(entry.key().array(), digest.array());
        samples.changed(order, 1);
        afterFirst.added(order);
        beforeLast.added(order);
        if (order.compareTo(header.low) < 0) {
            afterFirst.drop();
            lowest(order, entry);
        }
        if (header.high != null && order.compareTo(header.high) >= 0) {
            beforeLast.drop();
            highest(order, entry);
        }
        boolean isAboveEntries =
                lastOfEntries == null ? header.entries == 1 : entry.key().compareTo(lastOfEntries.key()) > 0;
        if (isAboveEntries && StreamRecords.ENTRIES.contains(order)) {
            lastOfEntries = ifShort(order, entry);
        }
    }

    void remove(Bytes order) {
        byte[] key = keyOf(order);
        entries.delete(key);
        samples.changed(order, -1);
        afterFirst.removed(order);
        beforeLast.removed(order);
        if (isAt(key, first)) {
            first = null;
            Map.Entry<Bytes, Bytes> next = afterFirst.popped();
            if (next != null) {
                lowest(next.getKey(), entryOf(next.getKey(), next.getValue()));
            }
        }
        if (isAt(key, last)) {
            last = null;
            Map.Entry<Bytes, Bytes> next = beforeLast.popped();
            if (next != null) {
                highest(next.getKey(), entryOf(next.getKey(), next.getValue()));
            }
        }
        lastOfEntries = isAt(key, lastOfEntries) ? null : lastOfEntries;
    }

    private static boolean isAt(byte[] key, Overlay.@Nullable Entry end) {
        return end != null && Arrays.equals(end.key().array(), key);
    }

    private Overlay.Entry entryOf(Bytes order, Bytes digest) {
        return new Overlay.Entry(Bytes.wrap(keyOf(order)), digest, false);
    }

    private void lowest(Bytes order, Overlay.Entry entry) {
        header.low = cut(order, BOUND_BYTES);
        first = ifShort(order, entry);
    }

    private void highest(Bytes order, Overlay.Entry entry) {
        header.high = boundAbove(order);
        last = ifShort(order, entry);
    }

    private static Overlay.@Nullable Entry ifShort(Bytes order, Overlay.Entry entry) {
        return order.length() < BOUND_BYTES ? entry : null;
    }

    void wipe() {
        entries.wipe();
        samples.clear();
        afterFirst.drop();
        beforeLast.drop();
        header.low = Bytes.EMPTY;
        header.high = null;
        first = null;
        last = null;
        lastOfEntries = null;
    }

    Overlay.Walk walk(View view, Range range, boolean isReverse) {
        EntriesAhead ahead = isReverse ? beforeLast : afterFirst;
        if (hasPops
                && ahead.wanted(gaps.limitBytes()) > 0
                && range.equals(Range.ALL)
                && knownEnd(range, isReverse) == null) {
            readEnd(view, isReverse, ahead);
        }
        return open(view, range, isReverse);
    }

    /** Caches an end and the entries that follow it. It stops at the other end, behind which deleted keys may lie. */
    private void readEnd(View view, boolean isReverse, EntriesAhead ahead) {
        try (Overlay.Walk walk = open(view, Range.ALL, isReverse)) {
            for (int at = 0; at < Math.min(ahead.wanted(gaps.limitBytes()), header.size) && walk.hasNext(); at++) {
                Overlay.Entry entry = walk.next();
                Bytes order = orderOf(entry);
                if (order.length() >= BOUND_BYTES) {
                    ahead.drop();
                } else if (at == 0) {
                    foundFirst(Range.ALL, isReverse, entry);
                } else {
                    ahead.read(order, entry.value());
                }
            }
        }
    }

    private Overlay.Walk open(View view, Range range, boolean isReverse) {
        Bytes to = endsAtHigh(range) ? header.high : range.to();
        return entries.walk(
                        view,
                        keyOf(startsAtLow(range) ? header.low : range.from()),
                        to == null ? end() : keyOf(to),
                        isReverse)
                .beginningWith(knownEnd(range, isReverse));
    }

    private Overlay.@Nullable Entry knownEnd(Range range, boolean isReverse) {
        if (!isReverse) {
            return startsAtLow(range) ? first : null;
        }
        return range.equals(StreamRecords.ENTRIES) ? lastOfEntries : endsAtHigh(range) ? last : null;
    }

    /**
     * Whether the index has cached <i>samples</i>: the ranks at every few hundred entries, from which a search for a
     * rank starts. Finding them again takes a walk over the entries.
     */
    boolean hasRanks() {
        return !samples.isEmpty();
    }

    /** How many entries are below an order. */
    long rankOf(View view, Bytes order) {
        return advance(view, samples.before(order), order, Long.MAX_VALUE).rank();
    }

    /** The order of the entry with a rank; null if there is none. */
    @Nullable
    Bytes orderAt(View view, long rank) {
        Bytes found = rank < 0
                ? Bytes.EMPTY
                : advance(view, samples.before(rank), null, rank).order();
        return found.isEmpty() ? null : found;
    }

    /** Walks from a sample to an order or a rank. If the entries end first, the result has an empty order. */
    private RankSamples.Sample advance(View view, RankSamples.Sample from, @Nullable Bytes toOrder, long toRank) {
        long rank = from.rank();
        long steps = 0;
        Overlay.Entry previous = null;
        try (Overlay.Walk walk = walk(view, new Range(from.order(), toOrder), false)) {
            for (; walk.hasNext(); rank++) {
                Overlay.Entry entry = walk.next();
                if (rank == toRank) {
                    return new RankSamples.Sample(orderOf(entry), rank);
                }
                if (previous != null && (rank - from.rank()) % RankSamples.DISTANCE == 0) {
                    samples.add(new RankSamples.Sample(between(orderOf(previous), orderOf(entry)), rank));
                    if (steps >= MAX_STEPS && samples.before(rank).rank() == rank) {
                        throw new NotServedException(
                                Refusal.Reason.OVERLOADED,
                                Refusal.Cause.INDEX_BEING_COUNTED,
                                "the ranks of the key are being counted");
                    }
                }
                steps += 1 + entry.key().length() / STEP_BYTES;
                previous = entry;
            }
        }
        return new RankSamples.Sample(Bytes.EMPTY, rank);
    }

    /** Caches the first entry that a walk has found, if the walk began at an end of the index. */
    void foundFirst(Range range, boolean isReverse, Overlay.Entry entry) {
        Bytes order = orderOf(entry);
        if (isReverse && range.equals(StreamRecords.ENTRIES)) {
            lastOfEntries = ifShort(order, entry);
        } else if (isReverse && endsAtHigh(range)) {
            highest(order, entry);
        } else if (!isReverse && startsAtLow(range)) {
            lowest(order, entry);
        }
    }

    Bytes orderOf(Overlay.Entry entry) {
        return Bytes.wrap(Arrays.copyOfRange(
                entry.key().array(), prefix.length(), entry.key().length()));
    }

    void addTo(Engine.Batch batch) {
        entries.addTo(batch, prefix.array(), end());
    }

    void written() {
        entries.written();
    }

    /** Whether a range includes the start of the index. In a stream, no record sorts before the stream's entries. */
    private boolean startsAtLow(Range range) {
        return range.from().compareTo(header.low) <= 0
                || (isOfStream && range.from().equals(StreamRecords.ENTRIES.from()));
    }

    private boolean endsAtHigh(Range range) {
        return range.to() == null || (header.high != null && range.to().compareTo(header.high) >= 0);
    }

    /** The shortest byte string that is above {@code lower} and not above {@code higher}. */
    private static Bytes between(Bytes lower, Bytes higher) {
        return cut(higher, Arrays.mismatch(lower.array(), higher.array()) + 1);
    }

    /** A short bound above an order, if there is one. */
    private static @Nullable Bytes boundAbove(Bytes order) {
        if (order.length() < BOUND_BYTES) {
            return Range.above(order);
        }
        for (int length = BOUND_BYTES; length > 0; length--) {
            if (order.array()[length - 1] != -1) {
                return successor(cut(order, length));
            }
        }
        return null;
    }

    private byte[] keyOf(Bytes order) {
        return prefix.concat(cut(order, MAX_ORDER_BYTES)).array();
    }

    private byte[] end() {
        return successor(prefix).array();
    }

    /** The first key after all keys with this prefix. The last byte of the prefix must not be 0xff. */
    static Bytes successor(Bytes bytes) {
        byte[] next = bytes.array().clone();
        next[next.length - 1]++;
        return Bytes.wrap(next);
    }

    private static Bytes cut(Bytes bytes, int length) {
        return bytes.length() <= length ? bytes : Bytes.wrap(Arrays.copyOf(bytes.array(), length));
    }
}
