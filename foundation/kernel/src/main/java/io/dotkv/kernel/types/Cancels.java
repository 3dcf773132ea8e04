package io.dotkv.kernel.types;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.ExpiryRole;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.ShownLeaves;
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
 * Takes additions away from counters: the surplus ones of retries, and those that a reset has seen. A <i>cancel</i> is
 * a leaf beside the shares that lists dots with their amounts. A reader subtracts a listed amount once, however many
 * cancels list it, and only while the {@linkplain Spans span} of a share has its dot. So any number of replicas can
 * cancel the same addition.
 *
 * <p>Many entries of one share become one entry for the range of their dots. A dot within such a range counts as
 * cancelled. If it was not, its addition stays, which is the smaller fault.
 *
 * <p>A <i>reset</i> cancel has one entry, for the whole span of the share that was removed. The furthest one counts,
 * and no other entry within it does. It expires when it is written, and has its effect for as long as it is stored.
 *
 * <pre>
 * reset   byte 127, byte 0, byte 0, one entry, byte 1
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
    private record Entry(Actor actor, long first, long last, BigDecimal amount, boolean isReset) {
        Entry(Actor actor, long first, long last, BigDecimal amount) {
            this(actor, first, last, amount, false);
        }
    }

    /** Whether it is the share of an actor in a counter, a score or a decimal. */
    public static boolean isShare(Leaf leaf) {
        return Addition.isCounter(leaf.path()) && !CancelLeaves.isCancel(leaf);
    }

    /** The cancel of all that a share holds. */
    public static Leaf resetOf(Leaf share, Dot dot, long wallMillis) {
        ByteWriter writer = new ByteWriter(24);
        writer.writeRaw(new byte[] {CancelLeaves.ESCAPE, 0, 0});
        write(
                writer,
                new Entry(share.dot().actor(), Spans.since(share), share.dot().counter(), amountOf(share)));
        writer.writeByte(1);
        return new Leaf(dot, share.path(), share.time(), Bytes.wrap(writer.toByteArray()), wallMillis);
    }

    private static BigDecimal amountOf(Leaf share) {
        try {
            return isDecimal(share)
                    ? ElementLeaves.decodeShare(share.payload())
                    : new BigDecimal(Counter.exactSum(List.of(share)));
        } catch (MalformedException e) {
            return BigDecimal.ZERO;
        }
    }

    private static boolean isDecimal(Leaf share) {
        return ElementLeaves.isDecimal(share.path()) || ElementLeaves.kindOf(share) == Kind.SORTED_SET;
    }

    /** The dot of the share that a reset cancel has taken away; its own if it cannot be decoded. */
    public static Dot shareOf(Leaf reset) {
        return decode(reset.payload()).stream()
                .map(entry -> new Dot(entry.actor, entry.last))
                .findAny()
                .orElse(reset.dot());
    }

    /** Whether a reset cancel takes something from a share among these leaves, and none of them takes more. */
    public static boolean isInForce(Leaf reset, List<Leaf> leaves) {
        List<Leaf> ofCounter = at(reset.path(), leaves);
        List<Entry> own = decode(reset.payload());
        return ofCounter.stream().noneMatch(other -> CancelLeaves.isReset(other) && isWithin(reset, other))
                && sharesIn(ofCounter).stream()
                        .anyMatch(share -> !inForce(share, own).isEmpty());
    }

    /** Whether another reset cancel is of a later share of the same span, or is the same with a higher dot. */
    static boolean isWithin(Leaf reset, Leaf other) {
        if (!reset.path().equals(other.path())) {
            return false;
        }
        for (Entry mine : decode(reset.payload())) {
            for (Entry theirs : decode(other.payload())) {
                if (mine.actor.equals(theirs.actor) && mine.first == theirs.first) {
                    return mine.last < theirs.last
                            || (mine.last == theirs.last && reset.dot().compareTo(other.dot()) < 0);
                }
            }
        }
        return false;
    }

    /** Whether one share is a later version of another, and so holds its amount too. */
    public static boolean continues(Leaf later, Leaf share) {
        return later.path().equals(share.path())
                && later.dot().actor().equals(share.dot().actor())
                && later.dot().counter() > share.dot().counter()
                && isShare(later)
                && Spans.since(later) <= share.dot().counter();
    }

    private static boolean isSurplus(Leaf leaf) {
        return CancelLeaves.isCancel(leaf) && !CancelLeaves.isReset(leaf);
    }

    private static void write(ByteWriter writer, Entry entry) {
        Encoding.writeDot(writer, new Dot(entry.actor, entry.first));
        writer.writeVarint(entry.last - entry.first);
        AttemptEncoding.writeNumber(writer, entry.amount);
    }

    /**
     * The leaves of a row with cancels for these additions. A new cancel replaces those of its counter, except resets.
     * Nothing changes for an addition that is cancelled already, or that no share holds. A cancel that would expire
     * before its share is written again.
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
                after.removeAll(ofCounter.stream().filter(Cancels::isSurplus).toList());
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
            List<Entry> counting = inForce(share, wanted);
            isMore |= counting.size() > inForce(share, listed).size();
            List<Entry> ofShare =
                    counting.stream().filter(entry -> !entry.isReset).toList();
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
        return isSurplus(leaf)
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
        entries.forEach(entry -> write(writer, entry));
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
        if (!isSurplus(cancel)) {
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
     * The leaves that readers see, without cancels, spans and roles. These name dots or other leaves, so they must go
     * before the leaves get other dots, as in a restore. Backups have none of them, so earlier releases can read them.
     */
    public static List<Leaf> applied(List<Leaf> stored) {
        List<Leaf> leaves = ShownLeaves.of(stored);
        return leaves.stream()
                .filter(leaf -> !CancelLeaves.isCancel(leaf))
                .map(leaf -> Addition.isCounter(leaf.path()) ? leaf.holding(net(leaf, leaves)) : leaf)
                .map(leaf -> leaf.as(ExpiryRole.OWN))
                .toList();
    }

    private static Bytes net(Leaf share, List<Leaf> leaves) {
        Bytes amount = Spans.amountIn(share.payload());
        BigDecimal taken = sum(inForce(share, entriesIn(at(share.path(), leaves))));
        if (taken.signum() == 0) {
            return amount;
        }
        return isDecimal(share)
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
        List<Entry> ofSpan = listed.stream()
                .filter(entry -> entry.actor.equals(share.dot().actor())
                        && since <= entry.first
                        && entry.last <= share.dot().counter())
                .toList();
        Entry reset = ofSpan.stream().filter(Entry::isReset).max(FURTHEST).orElse(null);
        List<Entry> spanned = ofSpan.stream()
                .filter(entry -> reset == null || entry.first > reset.last)
                .toList();
        Entry range = spanned.stream()
                .filter(entry -> entry.first < entry.last)
                .max(FURTHEST)
                .orElse(null);
        SortedMap<Long, Entry> counting = new TreeMap<>();
        if (reset != null) {
            counting.put(reset.first, reset);
        }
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
            int count = reader.readSize(reader.remaining());
            for (int left = Math.max(1, count); left > 0; left--) {
                Dot first = Encoding.readDot(reader);
                long last = first.counter() + reader.readVarint();
                if (last < first.counter()) {
                    throw new MalformedException("a range of dots ends before it begins");
                }
                entries.add(new Entry(
                        first.actor(), first.counter(), last, AttemptEncoding.readNumber(reader), count == 0));
            }
            return entries;
        } catch (MalformedException e) {
            return List.of();
        }
    }
}
