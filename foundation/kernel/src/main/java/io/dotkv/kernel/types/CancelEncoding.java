package io.dotkv.kernel.types;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.encoding.AttemptEncoding;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The payloads of {@linkplain Cancels cancels}. A reset cancel subtracts a removed share, and a surplus cancel
 * subtracts additions that a retry has made twice. An <i>entry</i> is an amount to subtract from what one actor has
 * added with a range of its dots.
 *
 * <pre>
 * reset cancel    byte 127, byte 0, byte 0, one entry, byte 1
 * surplus cancel  byte 127, byte 0, varint number of entries, the entries; then the bytes 128 and 0 if the shares come
 *                 from a command such as INCR, and else the byte 1
 * entry           the first dot, varint distance to the last dot, the amount
 * </pre>
 */
final class CancelEncoding {
    private CancelEncoding() {}

    /**
     * @param entries the one entry of a reset cancel, or the entries of a surplus cancel
     * @param isOfIncrements whether the shares come from a command such as {@code INCR}. Such shares count as part of
     *     the key's string, and are recognized by their end: a byte of 128 or more, and then 0. The payload then ends
     *     in that way too, so that the cancel also counts as part of the string
     */
    static Bytes encode(List<Cancels.Entry> entries, boolean isOfIncrements) {
        ByteWriter writer = new ByteWriter(8 + 16 * entries.size());
        writer.writeByte(CancelLeaves.ESCAPE);
        writer.writeByte(0);
        writer.writeVarint(entries.getFirst().isReset() ? 0 : entries.size());
        for (Cancels.Entry entry : entries) {
            Encoding.writeDot(writer, new Dot(entry.actor(), entry.first()));
            writer.writeVarint(entry.last() - entry.first());
            AttemptEncoding.writeNumber(writer, entry.amount());
        }
        writer.writeRaw(isOfIncrements ? new byte[] {(byte) 0x80, 0} : new byte[] {1});
        return Bytes.wrap(writer.toByteArray());
    }

    /** Returns no entries for a payload that cannot be decoded, so such a cancel takes nothing away. */
    static List<Cancels.Entry> decode(Bytes payload) {
        try {
            ByteReader reader = new ByteReader(payload.array());
            reader.readRaw(2);
            List<Cancels.Entry> entries = new ArrayList<>();
            int count = reader.readSize(reader.remaining());
            for (int left = Math.max(1, count); left > 0; left--) {
                Dot first = Encoding.readDot(reader);
                long last = first.counter() + reader.readVarint();
                if (last < first.counter()) {
                    throw new MalformedException("a range of dots ends before it begins");
                }
                entries.add(new Cancels.Entry(
                        first.actor(), first.counter(), last, AttemptEncoding.readNumber(reader), count == 0));
            }
            return List.copyOf(entries);
        } catch (MalformedException e) {
            return List.of();
        }
    }
}
