package io.dotkv.peers;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;

/** etcd by the unary calls of its KV service, which has no stream for them. Reads are linearizable, its default. */
final class EtcdCalls implements Target {
    private static final MethodDescriptor<byte[], byte[]> PUT =
            GrpcConnection.method(MethodType.UNARY, "etcdserverpb.KV/Put");
    private static final MethodDescriptor<byte[], byte[]> RANGE =
            GrpcConnection.method(MethodType.UNARY, "etcdserverpb.KV/Range");
    private static final int KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_KVS = 2;
    private static final int KV_VALUE = 5;

    private final ProtoWriter request = new ProtoWriter();
    private final GrpcConnection connection;

    EtcdCalls(GrpcConnection connection) {
        this.connection = connection;
    }

    @Override
    public void send(Operation operation) {
        request.clear().bytes(KEY, operation.key());
        if (operation.isGet()) {
            connection.call(
                    RANGE,
                    request,
                    answer -> operation.found(answer.enter(RANGE_KVS).lengthOf(KV_VALUE)),
                    operation::failed);
        } else {
            connection.call(
                    PUT, request.bytes(PUT_VALUE, operation.value()), _ -> operation.stored(), operation::failed);
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
