package io.dotkv.storage.strict;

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
 * @param dot the event that made it. Its counter orders the proposals of a ballot
 * @param wallMillis when it was made
 * @param monotonicMillis the same by the monotonic clock of the dot's actor
 */
public record Proposal(PartitionBallot ballot, Dot dot, long wallMillis, long monotonicMillis, Group group) {
    private static final int FORMAT = 1;

    /** No key expires early when its proposer changes, as long as wall clocks differ by less. */
    private static final long SKEW_MILLIS = 60_000;

    /** The newest proposal in the rows that replicas have exported, unless one of them has removed the group. */
    public static Optional<Proposal> newest(List<Row> rows) throws MalformedException {
        Proposal newest = null;
        for (Row row : rows) {
            for (Leaf leaf : row.leaves()) {
                Proposal next = decode(leaf.payload());
                newest = newest == null || next.isAfter(newest) ? next : newest;
            }
        }
        for (Row row : rows) {
            if (newest != null && row.leaves().isEmpty() && row.context().contains(newest.dot)) {
                return Optional.empty();
            }
        }
        return Optional.ofNullable(newest);
    }

    private boolean isAfter(Proposal other) {
        return ballot.equals(other.ballot) ? dot.counter() > other.dot.counter() : ballot.isAbove(other.ballot);
    }

    /** The group as it is now for this actor. Only time that has certainly passed counts. */
    public Group groupAt(Actor own, long nowWallMillis, long nowMonotonicMillis) {
        return dot.actor().equals(own)
                ? group.after(nowMonotonicMillis - monotonicMillis, nowMonotonicMillis - monotonicMillis)
                : group.after(Math.max(0, nowWallMillis - wallMillis - SKEW_MILLIS), 0);
    }

    /** The wall time at which a key of an encoded proposal expires, or its row can go; 0 for never. */
    public static long dueMillis(Bytes payload) {
        try {
            ByteReader reader = new ByteReader(payload.array());
            return reader.readByte() == FORMAT ? reader.readVarint() : 0;
        } catch (MalformedException e) {
            return 0;
        }
    }

    public Bytes encode() {
        ByteWriter out = new ByteWriter(64
                + (int) Group.sizeBytes(group.entries())
                + 32 * (group.entries().size() + group.receipts().size()));
        OptionalLong due = group.dueInMillis();
        out.writeByte(FORMAT);
        write(out, due.isPresent() ? wallMillis + due.getAsLong() : 0);
        write(out, ballot.epoch(), ballot.round(), ballot.node(), ballot.placement());
        Encoding.writeDot(out, dot);
        write(out, wallMillis, monotonicMillis, group.version(), group.entries().size());
        group.entries().forEach((key, entry) -> {
            out.writeBytes(key);
            out.writeBytes(entry.value());
            write(out, group.version() - entry.version(), entry.ttlMillis());
        });
        write(out, group.receipts().size());
        for (Receipt receipt : group.receipts()) {
            out.writeLong(receipt.id().client());
            write(
                    out,
                    receipt.id().sequence(),
                    receipt.id().firstOpen(),
                    receipt.id().keepMillis());
            out.writeInt(receipt.fingerprint());
            out.writeByte(receipt.status().code);
            write(out, group.version() - receipt.version(), receipt.numbers().size());
            receipt.numbers().forEach(out::writeVarint);
        }
        return Bytes.wrap(out.toByteArray());
    }

    private static void write(ByteWriter out, long... numbers) {
        for (long number : numbers) {
            out.writeVarint(number);
        }
    }

    public static Proposal decode(Bytes payload) throws MalformedException {
        ByteReader in = new ByteReader(payload.array());
        if (in.readByte() != FORMAT) {
            throw new MalformedException("a group of strict keys has an unknown format");
        }
        in.readVarint();
        PartitionBallot ballot =
                new PartitionBallot(in.readVarint(), in.readVarint(), in.readSize(Integer.MAX_VALUE), in.readVarint());
        Proposal proposal = new Proposal(ballot, Encoding.readDot(in), in.readVarint(), in.readVarint(), readGroup(in));
        in.expectEnd();
        return proposal;
    }

    private static Group readGroup(ByteReader in) throws MalformedException {
        long version = in.readVarint();
        SortedMap<Bytes, Group.Entry> entries = new TreeMap<>();
        for (int left = in.readSize(Group.MAX_KEYS); left > 0; left--) {
            entries.put(in.readBytes(), new Group.Entry(in.readBytes(), version - in.readVarint(), in.readVarint()));
        }
        List<Receipt> receipts = new ArrayList<>();
        for (int left = in.readSize(Group.MAX_RECEIPTS); left > 0; left--) {
            TransactionId id = new TransactionId(in.readLong(), in.readVarint(), in.readVarint(), in.readVarint());
            receipts.add(new Receipt(
                    id, in.readInt(), Receipt.Status.of(in.readByte()), version - in.readVarint(), readNumbers(in)));
        }
        return new Group(version, entries, receipts);
    }

    private static List<Long> readNumbers(ByteReader in) throws MalformedException {
        List<Long> numbers = new ArrayList<>();
        for (int left = in.readSize(in.remaining()); left > 0; left--) {
            numbers.add(in.readVarint());
        }
        return numbers;
    }
}
