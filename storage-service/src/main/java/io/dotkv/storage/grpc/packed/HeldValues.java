package io.dotkv.storage.grpc.packed;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The payloads that the caller of a read has already. A dot labels one payload, so the dot would name it. The checksum
 * is for a replica that breaks this rule: its payload is sent, and the caller gets the row that the replica has.
 *
 * <pre>
 * held  varint count; for each: dot, 4 bytes CRC-32C of the payload
 * </pre>
 */
public final class HeldValues {
    public static final HeldValues NONE = new HeldValues(new Dot[0], new int[0]);

    /** A shorter payload is as cheap to send as to name. */
    private static final int MIN_BYTES = 32;

    private static final int MAX_COUNT = 64;

    private final Dot[] dots;
    private final int[] checksums;

    private HeldValues(Dot[] dots, int[] checksums) {
        this.dots = dots;
        this.checksums = checksums;
    }

    /** Names the first of these leaves that are worth it. */
    static void write(ByteWriter writer, List<Leaf> leaves) {
        int count = 0;
        for (int index = 0; index < leaves.size() && count < MAX_COUNT; index++) {
            count += isWorthNaming(leaves.get(index)) ? 1 : 0;
        }
        writer.writeVarint(count);
        for (int index = 0; count > 0; index++) {
            Leaf leaf = leaves.get(index);
            if (isWorthNaming(leaf)) {
                Encoding.writeDot(writer, leaf.dot());
                writer.writeInt(checksumOf(leaf));
                count--;
            }
        }
    }

    static HeldValues read(ByteReader reader) throws MalformedException {
        int count = reader.readSize(MAX_COUNT);
        if (count == 0) {
            return NONE;
        }
        HeldValues held = new HeldValues(new Dot[count], new int[count]);
        for (int index = 0; index < count; index++) {
            held.dots[index] = Encoding.readDot(reader);
            held.checksums[index] = reader.readInt();
        }
        return held;
    }

    boolean hasPayloadOf(Leaf leaf) {
        for (int index = 0; index < dots.length; index++) {
            if (dots[index].equals(leaf.dot())) {
                return checksums[index] == checksumOf(leaf);
            }
        }
        return false;
    }

    private static boolean isWorthNaming(Leaf leaf) {
        return leaf.payload().length() >= MIN_BYTES;
    }

    private static int checksumOf(Leaf leaf) {
        CRC32C checksum = new CRC32C();
        checksum.update(leaf.payload().array());
        return (int) checksum.getValue();
    }
}
