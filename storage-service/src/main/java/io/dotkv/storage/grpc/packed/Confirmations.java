package io.dotkv.storage.grpc.packed;

import com.google.protobuf.ByteString;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The answers of one message to packed applies that are durable. Consecutive ids with the same confirmation form a
 * range, which is usual for the applies of one batch. One thread at a time.
 *
 * <pre>
 * range  varint first id, varint number of ids, varint placement, varint fence
 * </pre>
 */
public final class Confirmations {
    /** The most bytes that one confirmation adds to a message. */
    public static final int MAX_BYTES = 40;

    private final ByteWriter writer = new ByteWriter(0);
    private long firstId;
    private int count;
    private @Nullable Confirmation confirmation;

    /** So many calls from this id on have this answer. */
    public record Range(long firstId, int count, Confirmation confirmation) {}

    public void add(long id, Confirmation next) {
        if (id != firstId + count || !next.equals(confirmation)) {
            endRange();
            firstId = id;
            confirmation = next;
        }
        count++;
    }

    /** All that were added; empty when there are none. */
    public ByteString encode() {
        endRange();
        return AlgebraCodec.encode(Bytes.wrap(writer.toByteArray()));
    }

    private void endRange() {
        if (confirmation != null) {
            writer.writeVarint(firstId);
            writer.writeVarint(count);
            writer.writeVarint(confirmation.placement());
            writer.writeVarint(confirmation.fence());
        }
        confirmation = null;
        count = 0;
    }

    /** Refuses more ids than a message may have records. */
    public static List<Range> decode(ByteString encoded) throws MalformedException {
        ByteReader reader = new ByteReader(AlgebraCodec.decode(encoded).array());
        List<Range> ranges = new ArrayList<>();
        int left = PackedFrame.MAX_RECORDS;
        while (reader.remaining() > 0) {
            long firstId = reader.readVarint();
            int count = reader.readSize(left);
            if (count == 0) {
                throw new MalformedException("a range of confirmations is empty");
            }
            left -= count;
            long placement = StorageRequestCodec.placement(reader.readVarint());
            long fence = reader.readVarint();
            ranges.add(new Range(
                    firstId, count, new Confirmation(placement, fence < 0 ? Confirmation.UNKNOWN_FENCE : fence)));
        }
        return ranges;
    }
}
