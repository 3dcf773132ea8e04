package io.dotkv.peers;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.netty.util.collection.LongObjectHashMap;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * DotKV by one stream of a pipeline, which is opened again after it has ended. Both kinds have the same fields for
 * puts.
 */
final class DotKvPipeline extends ClientCall.Listener<byte[]> implements Target {
    private static final MethodDescriptor<byte[], byte[]> PIPELINE =
            GrpcConnection.method(MethodType.BIDI_STREAMING, DotKvMessages.REPLICATION + "Pipeline");
    private static final MethodDescriptor<byte[], byte[]> STRICT_PIPELINE =
            GrpcConnection.method(MethodType.BIDI_STREAMING, "dotkv.strict.v1.StrictService/Pipeline");
    private static final int ID = 1;
    private static final int REQUEST_PUT = 3;
    private static final int REQUEST_GET = 4;
    private static final int RESPONSE_PUT = 2;
    private static final int RESPONSE_GET = 3;

    private final DotKvMessages messages = new DotKvMessages();
    private final ProtoWriter request = new ProtoWriter();
    private final LongObjectHashMap<Operation> waiting = new LongObjectHashMap<>(1024);
    private final GrpcConnection connection;
    private final boolean isStrict;
    private @Nullable ClientCall<byte[], byte[]> stream;
    private long lastId;

    DotKvPipeline(GrpcConnection connection, boolean isStrict) {
        this.connection = connection;
        this.isStrict = isStrict;
    }

    @Override
    public void send(Operation operation) {
        waiting.put(++lastId, operation);
        request.clear().number(ID, lastId);
        if (isStrict) {
            request.message(REQUEST_PUT, messages.strictPut(operation));
        } else if (operation.isGet()) {
            request.message(REQUEST_GET, messages.get(operation));
        } else {
            request.message(REQUEST_PUT, messages.put(operation));
        }
        if (stream == null) {
            stream = connection.start(isStrict ? STRICT_PIPELINE : PIPELINE, this);
        }
        stream.sendMessage(request.toBytes());
    }

    @Override
    public void onMessage(byte[] message) {
        ProtoReader result = new ProtoReader(message);
        result.find(ID);
        Operation operation = waiting.remove(result.number());
        result.next();
        switch (result.field()) {
            case RESPONSE_PUT -> operation.stored();
            case RESPONSE_GET -> operation.found(DotKvMessages.valueBytes(result.message()));
            default -> operation.failed(new String(message, StandardCharsets.US_ASCII));
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        stream = null;
        waiting.values().forEach(operation -> operation.failed(GrpcConnection.describe(status)));
        waiting.clear();
    }

    @Override
    public void close() {
        connection.close();
    }
}
