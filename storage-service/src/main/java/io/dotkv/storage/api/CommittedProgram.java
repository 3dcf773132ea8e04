package io.dotkv.storage.api;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.rules.RuleState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * An atomic program that its home has committed, and that no second replica is known to have.
 *
 * <pre>
 * final      {@link PackedWrites}
 * tentative  byte 2, epoch, varint placement, bytes of the {@link PackedWrites}, varint rows;
 *            for each: bytes key, bytes row; 4 bytes CRC-32C of all before
 * </pre>
 *
 * @param epoch the epoch of a <i>tentative</i> program, which is undone if that epoch ends before another replica has
 *     the writes; {@link HomeEpoch#NONE} if the program is final
 * @param placement the version of the layout at the commit. After the first {@linkplain RuleState generation}, a final
 *     program keeps it too, in the form of a tentative one
 * @param before the rows that a tentative program has changed, as they were before it. They do not leave the storage
 */
public record CommittedProgram(PackedWrites writes, HomeEpoch epoch, long placement, SequencedMap<Key, Row> before) {
    private static final int TENTATIVE = 2;

    public static CommittedProgram ofFinal(PackedWrites writes) {
        return new CommittedProgram(writes, HomeEpoch.NONE, 0, Collections.emptySortedMap());
    }

    public CommittedProgram asFinal() {
        return new CommittedProgram(writes, HomeEpoch.NONE, placement, Collections.emptySortedMap());
    }

    /** Whether a key may be in another partition by now, whose clock must not get the events. */
    public boolean isOutdatedBy(RuleState rules) {
        return writes.keys().stream().anyMatch(key -> rules.hasChangedAfter(placement, key));
    }

    public ProgramId id() {
        return ProgramId.of(writes.first().delta());
    }

    public boolean isTentative() {
        return !epoch.isNone();
    }

    public CommittedProgram withoutRows() {
        return new CommittedProgram(writes, epoch, placement, Collections.emptySortedMap());
    }

    public Bytes encode() {
        if (!isTentative() && RuleState.generationOf(placement) == 0) {
            return writes.encode();
        }
        ByteWriter writer = new ByteWriter(2 * writes.encode().length());
        writer.writeByte(TENTATIVE);
        epoch.writeTo(writer);
        writer.writeVarint(placement);
        writer.writeBytes(writes.encode());
        writeRows(writer, isTentative() ? before : Collections.emptySortedMap());
        writer.writeChecksum();
        return Bytes.wrap(writer.toByteArray());
    }

    public static CommittedProgram decode(Bytes encoded) throws MalformedException {
        ByteReader reader = ByteReader.checked(encoded.array());
        if (reader.readByte() != TENTATIVE) {
            return ofFinal(PackedWrites.decode(encoded));
        }
        HomeEpoch epoch = HomeEpoch.readFrom(reader);
        long placement = reader.readVarint();
        PackedWrites writes = PackedWrites.decode(reader.readBytes());
        SequencedMap<Key, Row> before = readRows(reader);
        reader.expectEnd();
        return new CommittedProgram(writes, epoch, placement, before);
    }

    public static void writeRows(ByteWriter writer, SequencedMap<Key, Row> rows) {
        writer.writeVarint(rows.size());
        rows.forEach((key, row) -> {
            writer.writeBytes(key.bytes());
            writer.writeBytes(Bytes.wrap(Encoding.encodeRow(row)));
        });
    }

    public static SequencedMap<Key, Row> readRows(ByteReader reader) throws MalformedException {
        SequencedMap<Key, Row> rows = new LinkedHashMap<>();
        try {
            for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                rows.put(
                        new Key(reader.readBytes()),
                        Encoding.decodeRow(reader.readBytes().array()));
            }
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
        return rows;
    }
}
