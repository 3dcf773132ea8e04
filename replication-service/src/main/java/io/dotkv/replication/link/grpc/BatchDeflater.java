package io.dotkv.replication.link.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.proto.link.v1.SendRequest;
import io.dotkv.replication.api.LinkMessage;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.Deflater;

/**
 * Compresses the batches of one stream into frames. All batches share one deflate stream: a batch often has a single
 * value, and most of what can be saved is what it has in common with the values before.
 *
 * <p>One thread at a time.
 */
final class BatchDeflater implements AutoCloseable {

    private static final int FRAME_BYTES = 32 << 10;

    /** The lowest level that looks for longer matches. Higher ones save little more, and are slower. */
    private static final int LEVEL = 4;

    private final String sender;
    private final Deflater deflater = new Deflater(LEVEL, /* nowrap= */ true);
    private final byte[] buffer = new byte[FRAME_BYTES];

    BatchDeflater(String sender) {
        this.sender = sender;
    }

    void write(List<LinkMessage> messages, Consumer<SendRequest> frames) {
        deflater.setInput(LinkCodec.encode(messages).toByteArray());
        int length;
        do {
            length = deflater.deflate(buffer, 0, buffer.length, Deflater.SYNC_FLUSH);
            frames.accept(SendRequest.newBuilder()
                    .setSender(sender)
                    .setData(ByteString.copyFrom(buffer, 0, length))
                    .setContinued(length == buffer.length)
                    .build());
        } while (length == buffer.length);
        // The deflater would hold the batch until the next one.
        deflater.setInput(buffer, 0, 0);
    }

    @Override
    public void close() {
        deflater.end();
    }
}
