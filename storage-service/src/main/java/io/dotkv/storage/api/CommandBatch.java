package io.dotkv.storage.api;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes of some commands or programs, which take effect together or never. A batch is <i>committed</i> once a
 * majority of the replicas of each of its partitions holds it in one term, and <i>stable</i> once such a majority has
 * applied it durably. The encoded form travels between nodes, and is stored until the batch is stable.
 *
 * <pre>
 * byte 1, the id as a dot, varint placement; varint partitions, for each: varint number, term;
 * bytes of the {@link PackedWrites}, empty for none; varint receipts, each {@link CallReceipt};
 * 4 bytes CRC-32C of all before
 * </pre>
 *
 * <p>A batch with {@link Segments} begins with the byte 2, and has these fields in place of the packed writes: varint
 * segments; bytes key and dot of the first write; varint keys, each as bytes.
 *
 * <p>Immutable.
 */
public final class CommandBatch {
    private static final int WITH_WRITES = 1;
    private static final int WITH_SEGMENTS = 2;
    private static final int KEY_BYTES = 96;
    private static final int LARGE_BYTES = 256 << 10;

    private final BatchHeader header;
    private final long placement;
    private final boolean hasWrites;
    private final long writtenBytes;
    private final @Nullable Segments segments;
    private final List<CallReceipt> receipts;
    private volatile @Nullable Bytes encoded;

    /** Null if the batch has no writes, or {@linkplain #keepOnlyEncoded only their encoded form}. */
    private volatile @Nullable PackedWrites decoded;

    /**
     * Stands for the writes of a program that are too many for the memory. They lie on the disk in numbered segments,
     * each a {@link PackedWrites}, and a replica holds the batch only if it has them all.
     *
     * @param keys all that the program has written
     */
    public record Segments(int count, KeyDot firstWrite, ImmutableSet<Key> keys) {

        private Bytes encode() {
            ByteWriter writer = new ByteWriter(64 + 16 * keys.size());
            writer.writeVarint(count);
            writer.writeBytes(firstWrite.key().bytes());
            Encoding.writeDot(writer, firstWrite.dot());
            writer.writeVarint(keys.size());
            keys.forEach(key -> writer.writeBytes(key.bytes()));
            return Bytes.wrap(writer.toByteArray());
        }

        private static Segments decode(Bytes encoded) throws MalformedException {
            ByteReader reader = new ByteReader(encoded.array());
            try {
                int count = reader.readSize(Integer.MAX_VALUE);
                KeyDot firstWrite = new KeyDot(new Key(reader.readBytes()), Encoding.readDot(reader));
                ImmutableSet.Builder<Key> keys = ImmutableSet.builder();
                for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                    keys.add(new Key(reader.readBytes()));
                }
                reader.expectEnd();
                if (count == 0) {
                    throw new MalformedException("a batch has no segment");
                }
                return new Segments(count, firstWrite, keys.build());
            } catch (IllegalArgumentException e) {
                throw new MalformedException(String.valueOf(e.getMessage()));
            }
        }
    }

    /** @param placement the version of the layout whose rules give the partitions of the writes */
    public CommandBatch(
            BatchId id,
            ImmutableSortedMap<PartitionId, Term> terms,
            long placement,
            @Nullable PackedWrites writes,
            List<CallReceipt> receipts) {
        this(
                new BatchHeader(
                        id,
                        terms,
                        writes == null ? null : KeyDot.of(writes.first().delta())),
                placement,
                writes,
                null,
                receipts);
    }

    public static CommandBatch of(
            BatchId id,
            ImmutableSortedMap<PartitionId, Term> terms,
            long placement,
            Segments segments,
            List<CallReceipt> receipts) {
        return new CommandBatch(
                new BatchHeader(id, terms, segments.firstWrite, segments.count), placement, null, segments, receipts);
    }

    private CommandBatch(
            BatchHeader header,
            long placement,
            @Nullable PackedWrites writes,
            @Nullable Segments segments,
            List<CallReceipt> receipts) {
        this.header = header;
        this.segments = segments;
        this.placement = placement;
        this.decoded = writes;
        this.hasWrites = writes != null;
        this.writtenBytes = writes == null ? 0 : writes.weightBytes();
        this.receipts = List.copyOf(receipts);
    }

    public BatchHeader header() {
        return header;
    }

    public BatchId id() {
        return header.id();
    }

    public long placement() {
        return placement;
    }

    /** The keys whose writes are in segments. */
    public ImmutableSet<Key> keysOfSegments() {
        return segments == null ? ImmutableSet.of() : segments.keys;
    }

    /** The writes in the record itself. */
    public List<PackedWrites.Write> writes() {
        PackedWrites writes = packed();
        return writes == null ? List.of() : writes.all();
    }

    private @Nullable PackedWrites packed() {
        PackedWrites known = decoded;
        try {
            return known != null || !hasWrites ? known : decode(Objects.requireNonNull(encoded)).decoded;
        } catch (MalformedException e) {
            throw new IllegalStateException("a batch cannot read its own encoded form", e);
        }
    }

    /**
     * Frees the decoded writes, which take more memory than the encoded form. A call to a replica that hangs keeps the
     * batch until its deadline, and counts only that form.
     */
    public void keepOnlyEncoded() {
        encode();
        decoded = null;
    }

    public List<CallReceipt> receipts() {
        return receipts;
    }

    /** The batch as a recovery proposes it again. */
    public CommandBatch in(Term term) {
        return new CommandBatch(header.in(term), placement, packed(), segments, receipts);
    }

    /** About how much memory the batch holds, with its encoded form. */
    public long weightBytes() {
        long keyBytes = segments == null ? 0 : encode().length() + (long) KEY_BYTES * segments.keys.size();
        return encode().length() + keyBytes + writtenBytes;
    }

    /**
     * Whether holding the batch for a further moment would cost more than the messages and syncs that end it at once.
     */
    public boolean isLarge() {
        return segments != null || encode().length() > LARGE_BYTES;
    }

    public Bytes encode() {
        Bytes known = encoded;
        if (known == null) {
            Bytes packed = segments != null
                    ? segments.encode()
                    : hasWrites ? new PackedWrites(writes()).encode() : Bytes.EMPTY;
            ByteWriter writer = new ByteWriter(32 + 4 * header.terms().size());
            writer.writeByte(segments == null ? WITH_WRITES : WITH_SEGMENTS);
            Encoding.writeDot(writer, new Dot(id().origin(), id().number()));
            writer.writeVarint(placement);
            writer.writeVarint(header.terms().size());
            header.terms().forEach((partition, term) -> {
                writer.writeVarint(partition.number());
                term.writeTo(writer);
            });
            writer.writeVarint(packed.length());
            ByteWriter tail = new ByteWriter(1 + 32 * receipts.size());
            tail.writeVarint(receipts.size());
            receipts.forEach(receipt -> receipt.writeTo(tail));
            known = checked(writer.toByteArray(), packed.array(), tail.toByteArray());
            encoded = known;
        }
        return known;
    }

    private static Bytes checked(byte[] head, byte[] body, byte[] tail) {
        ByteWriter whole = new ByteWriter(head.length + body.length + tail.length + Integer.BYTES);
        whole.writeRaw(head);
        whole.writeRaw(body);
        whole.writeRaw(tail);
        whole.writeChecksum();
        return Bytes.wrap(whole.toByteArray());
    }

    public static CommandBatch decode(Bytes encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded.array());
        int form = reader.readByte();
        if (form != WITH_WRITES && form != WITH_SEGMENTS) {
            throw new MalformedException("a batch has an unknown version");
        }
        Dot id = Encoding.readDot(reader);
        long placement = reader.readVarint();
        SortedMap<PartitionId, Term> terms = new TreeMap<>();
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            terms.put(new PartitionId(reader.readSize(PartitionId.MAX_PARTITIONS - 1)), Term.readFrom(reader));
        }
        if (terms.isEmpty()) {
            throw new MalformedException("a batch has no partition");
        }
        Bytes packed = reader.readBytes();
        List<CallReceipt> receipts = new ArrayList<>(0);
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            receipts.add(CallReceipt.readFrom(reader));
        }
        reader.expectEnd();
        BatchId name = new BatchId(id.actor(), id.counter());
        ImmutableSortedMap<PartitionId, Term> all = ImmutableSortedMap.copyOfSorted(terms);
        CommandBatch batch = form == WITH_SEGMENTS
                ? of(name, all, placement, Segments.decode(packed), receipts)
                : new CommandBatch(
                        name, all, placement, packed.isEmpty() ? null : PackedWrites.decode(packed), receipts);
        batch.encoded = encoded;
        return batch;
    }
}
