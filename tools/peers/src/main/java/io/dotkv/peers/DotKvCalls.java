package io.dotkv.peers;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** DotKV by unary calls: plain puts and gets, or strict puts. */
final class DotKvCalls implements Target {
    private static final MethodDescriptor<byte[], byte[]> PUT =
            GrpcConnection.method(MethodType.UNARY, DotKvMessages.REPLICATION + "Put");
    private static final MethodDescriptor<byte[], byte[]> GET =
            GrpcConnection.method(MethodType.UNARY, DotKvMessages.REPLICATION + "Get");
    private static final MethodDescriptor<byte[], byte[]> STRICT_PUT =
            GrpcConnection.method(MethodType.UNARY, "dotkv.strict.v1.StrictService/Put");

    private final DotKvMessages messages = new DotKvMessages();
    private final GrpcConnection connection;
    private final boolean isStrict;

    DotKvCalls(GrpcConnection connection, boolean isStrict) {
        this.connection = connection;
        this.isStrict = isStrict;
    }

    @Override
    public void send(Operation operation) {
        if (isStrict) {
            connection.call(STRICT_PUT, messages.strictPut(operation), _ -> operation.stored(), operation::failed);
        } else if (operation.isGet()) {
            connection.call(
                    GET,
                    messages.get(operation),
                    answer -> operation.found(DotKvMessages.valueBytes(answer)),
                    operation::failed);
        } else {
            connection.call(PUT, messages.put(operation), _ -> operation.stored(), operation::failed);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
