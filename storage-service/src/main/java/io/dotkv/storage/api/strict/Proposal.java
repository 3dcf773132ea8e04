package io.dotkv.storage.api.strict;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A state of a group that was proposed under a ballot: the payload of a leaf in the group's row. Replicas spread
 * proposals like any leaf. That is safe, because a proposal follows from all that were chosen before it.
 *
 * <pre>
 * proposal  byte format, varint due time, ballot, dot, two times, varint version, entries, receipts
 * entry     bytes key, bytes value, varint age in versions, varint time to live
 * receipt   8 bytes client, varints sequence, open, time; 4 bytes fingerprint, byte status, varint age, numbers
 * </pre>
 *
 * <p>The second format adds a varint user to each receipt, and the time of the pages at the end. It is only used when
 * one of them is not 0. A node that knows only the first format must refuse such a group, or it would apply retries.
 *
 * @param dot the event that made it. Its counter orders the proposals of a ballot
 * @param wallMillis when it was made
 * @param monotonicMillis the same by the monotonic clock of the dot's actor
 */
public record Proposal(PartitionBallot ballot, Dot dot, long wallMillis, long monotonicMillis, Group group) {
    private static final int FIRST_FORMAT = 1;
    private static final int SECOND_FORMAT = 2;

    /** No key expires early when its proposer changes, as long as wall clocks differ by less. */
    private static final long SKEW_MILLIS = 60_000;

    /** Two clocks of one machine tell the same time, if neither was set or has begun again. */
    private static final long AGREEMENT_MILLIS = 100;

    /** The newest proposal in the rows that replicas have exported, unless one of them has removed the group. */
    public static Optional<Proposal> newest(List<Row> rows) throws MalformedException {
        Proposal newest = null;
        for (Row row : rows) {
            newest = newer(newest, row.leaves());
        }
        for (Row row : rows) {
            if (newest != null && row.leaves().isEmpty() && row.context().contains(newest.dot)) {
                return Optional.empty();
            }
        }
        return Optional.ofNullable(newest);
    }

    /** The newest proposal in the leaves of a row that a read has joined. */
    public static Optional<Proposal> newestOf(List<Leaf> leaves) throws MalformedException {
        return Optional.ofNullable(newer(null, leaves));
    }

    private static @Nullable Proposal newer(@Nullable Proposal known, List<Leaf> leaves) throws MalformedException {
        Proposal newest = known;
        for (Leaf leaf : leaves) {
            Proposal next = decode(leaf.payload());
            newest = newest == null || next.isAfter(newest) ? next : newest;
        }
        return newest;
    }

    private boolean isAfter(Proposal other) {
        return ballot.equals(other.ballot) ? dot.counter() > other.dot.counter() : ballot.isAbove(other.ballot);
    }

    /**
     * The group as it is now for this actor. Only time that has certainly passed counts: that of the proposer's own
     * monotonic clock, that which replicas have measured, and the wall time beyond the skew. A monotonic clock runs on
     * while a process restarts, but not while its machine does. The wall clock tells which of them has happened.
     */
    public Group groupAt(Actor own, long nowWallMillis, long nowMonotonicMillis, ProposalAges ages) {
        long byMonotonic = nowMonotonicMillis - monotonicMillis;
        if (dot.actor().equals(own)) {
            return group.after(byMonotonic, byMonotonic);
        }
        long byWall = nowWallMillis - wallMillis;
        boolean isSameClock = dot.actor().node() == own.node() && Math.abs(byWall - byMonotonic) <= AGREEMENT_MILLIS;
        long byClocks = isSameClock ? Math.min(byWall, byMonotonic) : byWall - SKEW_MILLIS;
        return group.after(Math.max(byClocks, ages.of(this, nowMonotonicMillis)), 0);
    }

    /** The time of an encoded proposal by its proposer's clock, with the age 0. Empty for an unknown format. */
    public static Optional<ProposalAges.Age> timeOf(Bytes payload) {
        try {
            ByteReader in = new ByteReader(payload.array());
            readFormat(in);
            in.readVarint();
            readBallot(in);
            Actor actor = Encoding.readDot(in).actor();
            in.readVarint();
            return Optional.of(new ProposalAges.Age(actor, in.readVarint(), 0));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    /** The wall time at which a key of an encoded proposal expires, or its row can go; 0 for never. */
    public static long dueMillis(Bytes payload) {
        try {
            ByteReader reader = new ByteReader(payload.array());
            readFormat(reader);
            return reader.readVarint();
        } catch (MalformedException e) {
            return 0;
        }
    }

    public Bytes encode() {
        ByteWriter out = new ByteWriter(64
                + (int) Group.sizeBytes(group.entries())
                + 32 * (group.entries().size() + group.receipts().size()));
        OptionalLong due = group.dueInMillis();
        boolean isSecond = group.hasPages();
        for (Receipt receipt : group.receipts()) {
            isSecond |= receipt.id().user() != 0;
        }
        out.writeByte(isSecond ? SECOND_FORMAT : FIRST_FORMAT);
        write(out, due.isPresent() ? wallMillis + due.getAsLong() : 0);
        write(out, ballot.epoch(), ballot.round(), ballot.node(), ballot.placement());
        Encoding.writeDot(out, dot);
        write(out, wallMillis, monotonicMillis, group.version(), group.entries().size());
        group.entries().forEach((key, entry) -> {
            out.writeBytes(key);
            out.writeBytes(entry.value());
            write(out, group.version() - entry.version(), entry.ttlMillis());
        });
        writeReceipts(out, group.receipts(), group.version(), isSecond);
        if (isSecond) {
            write(out, group.pagesMillis());
        }
        return Bytes.wrap(out.toByteArray());
    }

    /** Receipts by themselves, as they travel to a page. */
    public static Bytes encode(List<Receipt> receipts) {
        ByteWriter out = new ByteWriter(8 + 40 * receipts.size());
        writeReceipts(out, receipts, 0, true);
        return Bytes.wrap(out.toByteArray());
    }

    private static void writeReceipts(ByteWriter out, List<Receipt> receipts, long version, boolean hasUsers) {
        write(out, receipts.size());
        for (Receipt receipt : receipts) {
            out.writeLong(receipt.id().client());
            write(
                    out,
                    receipt.id().sequence(),
                    receipt.id().firstOpen(),
                    receipt.id().keepMillis());
            if (hasUsers) {
                write(out, receipt.id().user());
            }
            out.writeInt(receipt.fingerprint());
            out.writeByte(receipt.status().code);
            write(out, version - receipt.version(), receipt.numbers().size());
            receipt.numbers().forEach(out::writeVarint);
        }
    }

    private static void write(ByteWriter out, long... numbers) {
        for (long number : numbers) {
            out.writeVarint(number);
        }
    }

    public static Proposal decode(Bytes payload) throws MalformedException {
        ByteReader in = new ByteReader(payload.array());
        boolean isSecond = readFormat(in) == SECOND_FORMAT;
        in.readVarint();
        PartitionBallot ballot = readBallot(in);
        Proposal proposal =
                new Proposal(ballot, Encoding.readDot(in), in.readVarint(), in.readVarint(), readGroup(in, isSecond));
        in.expectEnd();
        return proposal;
    }

    /** The reverse of {@link #encode(List)}. */
    public static List<Receipt> decodeReceipts(Bytes bytes) throws MalformedException {
        ByteReader in = new ByteReader(bytes.array());
        List<Receipt> receipts = readReceipts(in, 0, true);
        in.expectEnd();
        return receipts;
    }

    private static int readFormat(ByteReader in) throws MalformedException {
        int format = in.readByte();
        if (format != FIRST_FORMAT && format != SECOND_FORMAT) {
            throw new MalformedException("a group of strict keys has an unknown format");
        }
        return format;
    }

    private static PartitionBallot readBallot(ByteReader in) throws MalformedException {
        return new PartitionBallot(in.readVarint(), in.readVarint(), in.readSize(Integer.MAX_VALUE), in.readVarint());
    }

    private static Group readGroup(ByteReader in, boolean isSecond) throws MalformedException {
        long version = in.readVarint();
        SortedMap<Bytes, Group.Entry> entries = new TreeMap<>();
        for (int left = in.readSize(Group.MAX_KEYS); left > 0; left--) {
            entries.put(in.readBytes(), new Group.Entry(in.readBytes(), version - in.readVarint(), in.readVarint()));
        }
        List<Receipt> receipts = readReceipts(in, version, isSecond);
        long pagesMillis = isSecond ? in.readVarint() : 0;
        if (pagesMillis < 0) {
            throw new MalformedException("the pages of a group of strict keys have a negative time");
        }
        return new Group(version, entries, receipts, pagesMillis);
    }

    private static List<Receipt> readReceipts(ByteReader in, long version, boolean hasUsers) throws MalformedException {
        List<Receipt> receipts = new ArrayList<>();
        for (int left = in.readSize(Group.MAX_RECEIPTS); left > 0; left--) {
            TransactionId id = new TransactionId(
                    in.readLong(), in.readVarint(), in.readVarint(), in.readVarint(), hasUsers ? in.readVarint() : 0);
            receipts.add(new Receipt(
                    id, in.readInt(), Receipt.Status.of(in.readByte()), version - in.readVarint(), readNumbers(in)));
        }
        return receipts;
    }

    private static List<Long> readNumbers(ByteReader in) throws MalformedException {
        List<Long> numbers = new ArrayList<>();
        for (int left = in.readSize(in.remaining()); left > 0; left--) {
            numbers.add(in.readVarint());
        }
        return numbers;
    }
}
