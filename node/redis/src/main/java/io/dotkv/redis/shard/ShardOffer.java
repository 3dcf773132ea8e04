package io.dotkv.redis.shard;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.net.HostPort;
import io.dotkv.redis.cluster.SlotSet;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.Optional;

/**
 * What a node tells the others of its region while its shard port can serve.
 *
 * @param homes the slots of which it is the home
 * @param listed the slots for which it names itself as the primary: those, and the ones for which it stands in
 * @param isScanned whether a client has recently sent it {@code SCAN}
 */
record ShardOffer(NodeId node, HostPort address, SlotSet homes, SlotSet listed, boolean isScanned) {

    private static final int FLAGS_AT = 2 * SlotSet.BYTES;

    /** The two sets, a byte of flags, and the address. */
    Bytes encode() {
        ByteBuffer fixed = ByteBuffer.allocate(FLAGS_AT + 1)
                .put(homes.toBytes())
                .put(listed.toBytes())
                .put((byte) (isScanned ? 1 : 0));
        return Bytes.wrap(fixed.array()).concat(Bytes.utf8(address.toString()));
    }

    /** Empty if the bytes are no offer. */
    static Optional<ShardOffer> decode(String sender, Bytes encoded) {
        byte[] bytes = encoded.array();
        if (bytes.length <= FLAGS_AT) {
            return Optional.empty();
        }
        String address = new String(bytes, FLAGS_AT + 1, bytes.length - FLAGS_AT - 1, StandardCharsets.UTF_8);
        try {
            return Optional.of(new ShardOffer(
                    new NodeId(sender),
                    HostPort.parse(address),
                    setAt(bytes, 0),
                    setAt(bytes, SlotSet.BYTES),
                    (bytes[FLAGS_AT] & 1) != 0));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static SlotSet setAt(byte[] bytes, int offset) {
        return SlotSet.copyOf(BitSet.valueOf(ByteBuffer.wrap(bytes, offset, SlotSet.BYTES)));
    }
}
