package io.dotkv.replication.feed;

import com.google.common.hash.Hashing;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Orders the tokens of a consumer group. A member that takes a partition over has a higher version than the one that
 * had it before.
 *
 * @param version of the group when the member last renewed its membership
 * @param sequence counts the tokens of the member
 */
record Generation(long version, long sequence) {
    boolean isBefore(Generation other) {
        return version == other.version ? sequence < other.sequence : version < other.version;
    }

    /** As a part of a token of this group. */
    Bytes encode(Bytes group) {
        ByteWriter out = new ByteWriter(24);
        out.writeLong(hash(group));
        writeTo(out);
        return Bytes.wrap(out.toByteArray());
    }

    /** Empty if the token was not given to a member of this group. */
    static Optional<Generation> decode(Bytes encoded, Bytes group) throws MalformedException {
        ByteReader in = new ByteReader(encoded.array());
        return encoded.isEmpty() || in.readLong() != hash(group) ? Optional.empty() : Optional.of(read(in));
    }

    /** Those of the committed positions as bytes. */
    static Bytes encodeAll(SortedMap<PartitionId, Generation> all) {
        ByteWriter out = new ByteWriter(10 * all.size() + 1);
        all.forEach((partition, generation) -> {
            out.writeVarint(partition.number());
            generation.writeTo(out);
        });
        return Bytes.wrap(out.toByteArray());
    }

    static SortedMap<PartitionId, Generation> decodeAll(Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(encoded.array());
        SortedMap<PartitionId, Generation> all = new TreeMap<>();
        while (in.remaining() > 0) {
            all.put(new PartitionId(in.readSize(PartitionId.MAX_PARTITIONS - 1)), read(in));
        }
        return all;
    }

    private void writeTo(ByteWriter out) {
        out.writeVarint(version);
        out.writeVarint(sequence);
    }

    private static Generation read(ByteReader in) throws MalformedException {
        return new Generation(in.readVarint(), in.readVarint());
    }

    private static long hash(Bytes group) {
        return Hashing.murmur3_128().hashBytes(group.array()).asLong();
    }
}
