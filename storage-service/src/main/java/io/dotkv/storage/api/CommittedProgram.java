package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;

/**
 * An atomic program that its home has committed, and that no second replica is known to have.
 *
 * <pre>
 * plain   {@link PackedWrites}
 * placed  byte 2, epoch, varint placement, bytes of the {@link PackedWrites}, varint rows;
 *         for each: bytes key, bytes row; 4 bytes CRC-32C of all before
 * </pre>
 *
 * <p>Only a data folder of format 7 or 8 can have a record with an epoch and rows. Both are ignored, so that program
 * takes effect like any other.
 *
 * @param placement the version of the layout at the commit. It is stored only after the first {@linkplain RuleState
 *     generation}, and is otherwise read as 0
 */
public record CommittedProgram(PackedWrites writes, long placement) {
    private static final int PLACED = 2;

    /** Whether a key may be in another partition by now, whose clock must not get the events. */
    public boolean isOutdatedBy(RuleState rules) {
        return writes.keys().stream().anyMatch(key -> rules.hasChangedAfter(placement, key));
    }

    public ProgramId id() {
        return ProgramId.of(writes.first().delta());
    }

    public Bytes encode() {
        if (RuleState.generationOf(placement) == 0) {
            return writes.encode();
        }
        ByteWriter writer = new ByteWriter(2 * writes.encode().length());
        writer.writeByte(PLACED);
        HomeEpoch.NONE.writeTo(writer);
        writer.writeVarint(placement);
        writer.writeBytes(writes.encode());
        writer.writeVarint(0);
        writer.writeChecksum();
        return Bytes.wrap(writer.toByteArray());
    }

    public static CommittedProgram decode(Bytes encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded.array());
        if (reader.readByte() != PLACED) {
            return new CommittedProgram(PackedWrites.decode(encoded), 0);
        }
        var _ = HomeEpoch.readFrom(reader);
        long placement = reader.readVarint();
        PackedWrites writes = PackedWrites.decode(reader.readBytes());
        for (int rows = reader.readSize(reader.remaining()); rows > 0; rows--) {
            var _ = reader.readBytes();
            var _ = reader.readBytes();
        }
        reader.expectEnd();
        return new CommittedProgram(writes, placement);
    }
}
