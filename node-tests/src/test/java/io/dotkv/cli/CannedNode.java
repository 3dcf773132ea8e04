package io.dotkv.cli;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The node n1, which answers every rpc for operators with a value in each field that tells it from its neighbours. */
final class CannedNode implements AutoCloseable {

    private static final Set<String> NAMES = Set.of("node", "nodes", "answered_by", "previous");

    private static final Instant FAR = Instant.parse("2200-01-02T03:04:05.006Z");

    /** The requests that were not empty, as text. */
    final Queue<String> requests = new ConcurrentLinkedQueue<>();

    private final Server server;

    CannedNode() throws IOException {

        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
        for (ServiceDescriptor service : List.of(
                ClusterServiceGrpc.getServiceDescriptor(),
                StorageServiceGrpc.getServiceDescriptor(),
                ReplicationServiceGrpc.getServiceDescriptor(),
                SecurityServiceGrpc.getServiceDescriptor(),
                NodeServiceGrpc.getServiceDescriptor())) {
            ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
            service.getMethods().forEach(method -> definition.addMethod(answering(method)));
            builder.addService(definition.build());
        }
        server = builder.directExecutor().build().start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    private <Q, R> ServerMethodDefinition<Q, R> answering(MethodDescriptor<Q, R> method) {
        PrototypeMarshaller<R> answers = (PrototypeMarshaller<R>) method.getResponseMarshaller();
        return ServerMethodDefinition.create(method, ServerCalls.asyncServerStreamingCall((request, out) -> {
            String text = TextFormat.printer()
                    .emittingSingleLine(true)
                    .printToString((Message) request)
                    .strip();
            if (!text.isEmpty()) {
                requests.add(method.getBareMethodName() + " " + text);
            }
            Message empty = (Message) Objects.requireNonNull(answers.getMessagePrototype());
            out.onNext(answers.getMessageClass().cast(filled(empty.newBuilderForType())));
            out.onCompleted();
        }));
    }

    private Message filled(Message.Builder message) {
        if (message instanceof Timestamp.Builder time) {
            return time.setSeconds(FAR.getEpochSecond()).setNanos(FAR.getNano()).build();
        }
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getFullName().equals("dotkv.security.v1.Grant.databases")
                    || field.getName().equals("advice")
                    || field.getName().contains("region")) {
                // The recorded output is that of grants for all databases, in a cluster without regions or advice.
                continue;
            }
            Object value = value(message, field);
            var _ = field.isRepeated() ? message.addRepeatedField(field, value) : message.setField(field, value);
        }
        return message.build();
    }

    private Object value(Message.Builder message, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT -> field.getName().endsWith("number") ? 1 : 100 - field.getNumber();
            case LONG -> 10_000L * field.getNumber();
            case FLOAT -> 0.5f;
            case DOUBLE -> 0.5;
            case BOOLEAN -> true;
            case BYTE_STRING -> ByteString.copyFromUtf8(field.getName());
            case ENUM -> field.getEnumType().findValueByNumber(2);
            case MESSAGE -> filled(message.newBuilderForField(field));
            case STRING -> text(field);
        };
    }

    private String text(FieldDescriptor field) {
        String type = field.getContainingType().getName();
        if (type.equals("Addresses") || field.getName().equals("address")) {
            return endpoint();
        }
        if (field.getName().equals("issuer")) {
            return "CN=issuer";
        }
        return NAMES.contains(field.getName()) && !type.equals("Departed") ? "n1" : field.getName();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
