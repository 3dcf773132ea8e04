package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Takes surplus additions away from counters. A <i>cancel</i> is a leaf beside the shares that lists dots with their
 * amounts. A reader subtracts a listed amount once, however many cancels list it, and only while the {@linkplain Spans
 * span} of a share has its dot. So any number of replicas can cancel the same addition, and a reset ends the cancel.
 *
 * <p>Many entries of one share become one entry for the range of their dots. A dot within such a range counts as
 * cancelled. If it was not, its addition stays, which is the smaller fault.
 *
 * <pre>
 * cancel  byte 127, byte 0, varint entries; for each: dot, varint length of its range, number;
 *         then the bytes 128 and 0 if the shares are increments of a value
 * </pre>
 */
public final class Cancels {
    private static final int MOST_ENTRIES_OF_SHARE = 128;

    private static final Comparator<Entry> FURTHEST = Comparator.comparingLong(Entry::last)
            .thenComparing(Entry::first, Comparator.reverseOrder())
            .thenComparing(Entry::amount);

    private Cancels() {}

    /** An addition to the counter at a path that is not to count. */
    public record Surplus(Bytes path, Dot dot, BigDecimal amount) {}

    /** So much is taken from what an actor has added by the dots from the first to the last. */
    private record Entry(Actor actor, long first, long last, BigDecimal amount) {}

    /**
     * The leaves of a row with cancels for these additions. A new cancel replaces those of its counter. Nothing changes
     * for an addition that is cancelled already, or that no share holds. A cancel that would expire before its
     * share is written again.
     *
     * @param next the dot of the first new cancel; further ones take the dots after it
     */
    public static List<Leaf> with(List<Leaf> leaves, List<Surplus> surplus, Dot next) {
        List<Leaf> after = new ArrayList<>(leaves);
        long counter = next.counter();
        Map<Bytes, List<Surplus>> byPath =
                surplus.stream().collect(Collectors.groupingBy(Surplus::path, TreeMap::new, Collectors.toList()));
        leaves.stream()
                .filter(leaf -> endsEarly(leaf, leaves))
                .forEach(cancel -> byPath.putIfAbsent(cancel.path(), List.of()));
        for (Map.Entry<Bytes, List<Surplus>> each : byPath.entrySet()) {
            List<Leaf> ofCounter = at(each.getKey(), leaves);
            List<Entry> entries = withSurplus(ofCounter, each.getValue());
            if (!entries.isEmpty()) {
                after.removeAll(
                        ofCounter.stream().filter(CancelLeaves::isCancel).toList());
                after.add(cancel(new Dot(next.actor(), counter++), sharesIn(ofCounter), entries));
            }
        }
        after.sort(Comparator.comparing(Leaf::dot));
        return after;
    }

    /** The entries of a new cancel; none if it would take no more away than the present ones do, and for no longer. */
    private static List<Entry> withSurplus(List<Leaf> ofCounter, List<Surplus> surplus) {
        List<Entry> listed = entriesIn(ofCounter);
        List<Entry> wanted = new ArrayList<>(listed);
        for (Surplus each : surplus) {
            wanted.add(new Entry(each.dot.actor(), each.dot.counter(), each.dot.counter(), each.amount));
        }
        List<Entry> entries = new ArrayList<>();
        boolean isMore = ofCounter.stream().anyMatch(leaf -> endsEarly(leaf, ofCounter));
        for (Leaf share : sharesIn(ofCounter)) {
            List<Entry> ofShare = inForce(share, wanted);
            isMore |= ofShare.size() > inForce(share, listed).size();
            if (ofShare.size() > MOST_ENTRIES_OF_SHARE) {
                entries.add(
                        new Entry(share.dot().actor(), ofShare.getFirst().first, ofShare.getLast().last, sum(ofShare)));
            } else {
                entries.addAll(ofShare);
            }
        }
        return isMore ? entries : List.of();
    }

    /**
     * Whether it is a cancel that expires before a share from which it takes something. Shares can get later expiries.
     */
    private static boolean endsEarly(Leaf leaf, List<Leaf> leaves) {
        return CancelLeaves.isCancel(leaf)
                && leaf.expiresMillis() != 0
                && sharesIn(at(leaf.path(), leaves)).stream()
                        .filter(share -> !share.isExpiredAt(leaf.expiresMillis()))
                        .anyMatch(share ->
                                !inForce(share, entriesIn(List.of(leaf))).isEmpty());
    }

    /** It is as new as the newest share, and lives as long as the last one. */
    private static Leaf cancel(Dot dot, List<Leaf> shares, List<Entry> entries) {
        ByteWriter writer = new ByteWriter(16 * entries.size());
        writer.writeByte(CancelLeaves.ESCAPE);
        writer.writeByte(0);
        writer.writeVarint(entries.size());
        for (Entry entry : entries) {
            Encoding.writeDot(writer, new Dot(entry.actor, entry.first));
            writer.writeVarint(entry.last - entry.first);
            AttemptEncoding.writeNumber(writer, entry.amount);
        }
        boolean isMarked = shares.stream().anyMatch(share -> PlainLeaves.isMarked(share.payload()));
        writer.writeRaw(isMarked ? new byte[] {(byte) 0x80, 0} : new byte[] {1});
        long expiresMillis = shares.stream()
                .mapToLong(Leaf::expiresMillis)
                .reduce((one, other) -> one == 0 || other == 0 ? 0 : Math.max(one, other))
                .orElseThrow();
        return new Leaf(
                dot,
                shares.getFirst().path(),
                Leaf.newestTime(shares),
                Bytes.wrap(writer.toByteArray()),
                expiresMillis);
    }

    /** Whether {@link #tidied} would change the leaves of a row. */
    public static boolean needTidying(List<Leaf> leaves) {
        return CancelLeaves.isAmong(leaves)
                && leaves.stream().anyMatch(leaf -> isIdle(leaf, leaves) || endsEarly(leaf, leaves));
    }

    /**
     * The leaves of a row without its idle cancels, and with new ones for those that would expire before their shares.
     *
     * @param next as for {@link #with}
     */
    public static List<Leaf> tidied(List<Leaf> leaves, Dot next) {
        return with(leaves.stream().filter(leaf -> !isIdle(leaf, leaves)).toList(), List.of(), next);
    }

    /** Whether it is a cancel that takes nothing away, or that a cancel with a higher dot repeats. */
    private static boolean isIdle(Leaf cancel, List<Leaf> leaves) {
        if (!CancelLeaves.isCancel(cancel)) {
            return false;
        }
        List<Leaf> ofCounter = at(cancel.path(), leaves);
        List<Entry> listed = entriesIn(List.of(cancel));
        return sharesIn(ofCounter).stream()
                        .allMatch(share -> inForce(share, listed).isEmpty())
                || ofCounter.stream()
                        .anyMatch(other -> other.dot().compareTo(cancel.dot()) > 0
                                && other.payload().equals(cancel.payload()));
    }

    /**
     * The same counters without cancels and spans. Both name dots, so they must go before the leaves get other dots, as
     * in a restore. Backups have neither, so earlier releases can read them.
     */
    public static List<Leaf> applied(List<Leaf> leaves) {
        return leaves.stream()
                .filter(leaf -> !CancelLeaves.isCancel(leaf))
                .map(leaf -> Addition.isCounter(leaf.path()) ? leaf.holding(net(leaf, leaves)) : leaf)
                .toList();
    }

    private static Bytes net(Leaf share, List<Leaf> leaves) {
        Bytes amount = Spans.amountIn(share.payload());
        BigDecimal taken = sum(inForce(share, entriesIn(at(share.path(), leaves))));
        if (taken.signum() == 0) {
            return amount;
        }
        return ElementLeaves.isDecimal(share.path()) || ElementLeaves.kindOf(share) == Kind.SORTED_SET
                ? ElementLeaves.encodeShare(ElementLeaves.decodeShare(amount).subtract(taken))
                : Counter.less(amount, taken.toBigInteger());
    }

    /** What the cancels among the leaves of one counter take away from its shares. */
    static BigDecimal takenFrom(List<Leaf> ofCounter) {
        BigDecimal taken = BigDecimal.ZERO;
        if (CancelLeaves.isAmong(ofCounter)) {
            List<Entry> listed = entriesIn(ofCounter);
            for (Leaf share : sharesIn(ofCounter)) {
                taken = taken.add(sum(inForce(share, listed)));
            }
        }
        return taken;
    }

    /**
     * The entries that count for a share, in the order of their dots. Of ranges only one counts, since they overlap.
     */
    private static List<Entry> inForce(Leaf share, List<Entry> listed) {
        long since = Spans.since(share);
        List<Entry> spanned = listed.stream()
                .filter(entry -> entry.actor.equals(share.dot().actor())
                        && since <= entry.first
                        && entry.last <= share.dot().counter())
                .toList();
        Entry range = spanned.stream()
                .filter(entry -> entry.first < entry.last)
                .max(FURTHEST)
                .orElse(null);
        SortedMap<Long, Entry> counting = new TreeMap<>();
        for (Entry entry : spanned) {
            boolean isInRange = range != null && range.first <= entry.first && entry.first <= range.last;
            if (entry.equals(range) || (entry.first == entry.last && !isInRange)) {
                counting.putIfAbsent(entry.first, entry);
            }
        }
        return List.copyOf(counting.values());
    }

    private static BigDecimal sum(List<Entry> entries) {
        return entries.stream().map(Entry::amount).reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    private static List<Leaf> at(Bytes path, List<Leaf> leaves) {
        return leaves.stream().filter(leaf -> leaf.path().equals(path)).toList();
    }

    private static List<Leaf> sharesIn(List<Leaf> ofCounter) {
        return ofCounter.stream().filter(leaf -> !CancelLeaves.isCancel(leaf)).toList();
    }

    private static List<Entry> entriesIn(List<Leaf> ofCounter) {
        return ofCounter.stream()
                .filter(CancelLeaves::isCancel)
                .flatMap(cancel -> decode(cancel.payload()).stream())
                .toList();
    }

    /** A cancel that cannot be decoded takes nothing away. */
    private static List<Entry> decode(Bytes payload) {
        try {
            ByteReader reader = new ByteReader(payload.array());
            reader.readRaw(2);
            List<Entry> entries = new ArrayList<>();
            for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                Dot first = Encoding.readDot(reader);
                long last = first.counter() + reader.readVarint();
                if (last < first.counter()) {
                    throw new MalformedException("a range of dots ends before it begins");
                }
                entries.add(new Entry(first.actor(), first.counter(), last, AttemptEncoding.readNumber(reader)));
            }
            return entries;
        } catch (MalformedException e) {
            return List.of();
        }
    }
}
