package io.dotkv.storage.grpc.packed;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Packed;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;

/**
 * The packed records of one message. Each has its own length and its own values, so a malformed body harms no other
 * record.
 *
 * <pre>
 * record  varint id, varint number of values, bytes body
 * </pre>
 */
public final class PackedFrame {
    /** More than a node puts into a message, and few enough that one message cannot exceed a bound by much. */
    public static final int MAX_RECORDS = 4096;

    private static final int USUAL_HEADER_BYTES = 16;

    private PackedFrame() {}

    public static Packed encode(List<PackedRecord> records) {
        int bytes = 0;
        for (PackedRecord record : records) {
            bytes += USUAL_HEADER_BYTES + record.body().length();
        }
        ByteWriter writer = new ByteWriter(bytes);
        Packed.Builder frame = Packed.newBuilder();
        for (PackedRecord record : records) {
            List<Bytes> values = record.values();
            writer.writeVarint(record.id());
            writer.writeVarint(values.size());
            writer.writeBytes(record.body());
            for (int index = 0; index < values.size(); index++) {
                frame.addValues(AlgebraCodec.encode(values.get(index)));
            }
        }
        return frame.setRecords(AlgebraCodec.encode(Bytes.wrap(writer.toByteArray())))
                .build();
    }

    /** The records, whose bodies are not validated yet. */
    public static List<PackedRecord> decode(Packed frame) throws MalformedException {
        ByteReader reader =
                new ByteReader(AlgebraCodec.decode(frame.getRecords()).array());
        List<PackedRecord> records = new ArrayList<>();
        int taken = 0;
        while (reader.remaining() > 0) {
            if (records.size() == MAX_RECORDS) {
                throw new MalformedException("a message has at most " + MAX_RECORDS + " packed calls or answers");
            }
            long id = reader.readVarint();
            if (id == 0) {
                throw new MalformedException("a packed call or answer needs an id, a positive number");
            }
            Bytes[] values = new Bytes[reader.readSize(frame.getValuesCount() - taken)];
            for (int index = 0; index < values.length; index++) {
                values[index] = AlgebraCodec.decode(frame.getValues(taken++));
            }
            records.add(new PackedRecord(id, reader.readBytes(), List.of(values)));
        }
        if (taken != frame.getValuesCount()) {
            throw new MalformedException("a message has values that belong to no call or answer");
        }
        return records;
    }
}
