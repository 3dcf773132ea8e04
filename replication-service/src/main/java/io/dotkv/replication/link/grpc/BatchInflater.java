package io.dotkv.replication.link.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.link.v1.Batch;
import io.dotkv.proto.link.v1.SendRequest;
import io.dotkv.replication.api.LinkMessage;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reads what a {@link BatchDeflater} has written. One thread at a time. */
final class BatchInflater implements AutoCloseable {

    /** The largest message of the data path, which a delta may fill. */
    static final int MAX_BATCH_BYTES = 64 << 20;

    private final Inflater inflater = new Inflater(/* nowrap= */ true);
    private final byte[] buffer = new byte[32 << 10];
    private ByteString batch = ByteString.EMPTY;

    /** The messages of the batch that this frame ends; none if the batch goes on. */
    List<LinkMessage> read(SendRequest frame) throws MalformedException {
        try {
            inflater.setInput(frame.getData().toByteArray());
            for (int length = inflater.inflate(buffer); length > 0; length = inflater.inflate(buffer)) {
                if (batch.size() + length > MAX_BATCH_BYTES) {
                    throw new MalformedException("a batch has at most " + MAX_BATCH_BYTES + " bytes");
                }
                batch = batch.concat(ByteString.copyFrom(buffer, 0, length));
            }
            if (frame.getContinued()) {
                return List.of();
            }
            ByteString whole = batch;
            batch = ByteString.EMPTY;
            return LinkCodec.decode(Batch.parseFrom(whole));
        } catch (DataFormatException | InvalidProtocolBufferException e) {
            throw new MalformedException("the frames are no compressed batch: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        inflater.end();
    }
}
