package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.WithoutGrpcLog;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Whatever comes in, the answer is a clear status, and what was stored before is there afterwards. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(WithoutGrpcLog.class)
class BadInputTest {
    private static final Set<Status.Code> CLEAR = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.DEADLINE_EXCEEDED);

    private static final int DEPTH = 8;

    private final SingleNode node = new SingleNode();
    private final ReplicationServiceBlockingStub stub = node.served().blocking();

    @BeforeAll
    void storeSomething() {
        stub.put(PutRequest.newBuilder().setKey("kept").setValue("v").build());
    }

    @AfterAll
    void whatWasStoredIsThere() {
        GetResponse got = stub.get(GetRequest.newBuilder().setKey("kept").build());
        assertThat(got.getPresence()).isEqualTo(Presence.FOUND);
        assertThat(got.getValues(0).getValue()).isEqualTo("v");
        node.close();
    }

    @Test
    void randomValuesInEveryFieldAreAnsweredOrClearlyRefused() {
        Seeds.run(400, random -> {
            clear(() -> stub.put(random(PutRequest.getDefaultInstance(), random)));
            clear(() -> stub.get(random(GetRequest.getDefaultInstance(), random)));
            clear(() -> stub.delete(random(DeleteRequest.getDefaultInstance(), random)));
            clear(() -> stub.update(random(UpdateRequest.getDefaultInstance(), random)));
            clear(() -> stub.read(random(ReadRequest.getDefaultInstance(), random)));
            clear(() -> stub.scan(random(ScanRequest.getDefaultInstance(), random)));
        });
    }

    @Test
    void randomBytesInsteadOfMessagesNeverHarmTheNode() {
        Seeds.run(200, random -> {
            for (MethodDescriptor<?, ?> method :
                    ReplicationServiceGrpc.getServiceDescriptor().getMethods()) {
                if (method.getType() == MethodDescriptor.MethodType.UNARY) {
                    rawCall(method, Samples.array(random, random.nextInt(100)));
                }
            }
        });
    }

    private void rawCall(MethodDescriptor<?, ?> method, byte[] message) {
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.newBuilder(new Untouched(), new Untouched())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method.getFullMethodName())
                .build();
        try {
            var _ = ClientCalls.blockingUnaryCall(node.served().channel(), raw, CallOptions.DEFAULT, message);
        } catch (StatusRuntimeException refused) {
            assertThat(refused.getStatus().getCode()).isNotEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void aPipelineSurvivesEveryBadOperationOnIt() throws Exception {
        AtomicInteger answered = new AtomicInteger();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        StreamObserver<PipelineRequest> requests = node.served().streaming().pipeline(new StreamObserver<>() {
            @Override
            public void onNext(PipelineResponse response) {
                answered.incrementAndGet();
            }

            @Override
            public void onError(Throwable error) {
                ended.completeExceptionally(error);
            }

            @Override
            public void onCompleted() {
                ended.complete(true);
            }
        });
        AtomicInteger sent = new AtomicInteger();
        Seeds.run(500, random -> {
            PipelineRequest.Builder request =
                    PipelineRequest.newBuilder().setId(random.nextLong()).setTimeoutMillis(random.nextInt(3) * 1000);
            switch (random.nextInt(5)) {
                case 0 -> request.setPut(random(PutRequest.getDefaultInstance(), random));
                case 1 -> request.setGet(random(GetRequest.getDefaultInstance(), random));
                case 2 -> request.setDelete(random(DeleteRequest.getDefaultInstance(), random));
                case 3 -> request.setUpdate(random(UpdateRequest.getDefaultInstance(), random));
                default -> {}
            }
            sent.incrementAndGet();
            requests.onNext(request.build());
        });
        requests.onCompleted();
        assertThat(ended.get(20, TimeUnit.SECONDS)).isTrue();
        assertThat(answered.get()).isEqualTo(sent.get());
    }

    /** A message with a random value in two of three fields, and in those of the messages inside, down to a depth. */
    @SuppressWarnings("unchecked")
    private static <M extends Message> M random(M empty, RandomSource random) {
        return (M) fill(empty.newBuilderForType(), random, DEPTH).build();
    }

    private static Message.Builder fill(Message.Builder message, RandomSource random, int depth) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (random.nextInt(3) == 0 || (depth <= 0 && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)) {
                continue;
            }
            if (field.isRepeated()) {
                int elements = random.nextInt(30) == 0 ? 300 : random.nextInt(3);
                for (int element = 0; element < elements; element++) {
                    message.addRepeatedField(field, value(message, field, random, elements > 2 ? 0 : depth));
                }
            } else {
                message.setField(field, value(message, field, random, depth));
            }
        }
        return message;
    }

    private static Object value(Message.Builder message, FieldDescriptor field, RandomSource random, int depth) {
        return switch (field.getJavaType()) {
            case INT -> random.nextInt(2) == 0 ? random.nextInt(100) : (int) random.nextLong();
            case LONG -> random.nextLong();
            case BOOLEAN -> random.nextInt(2) == 0;
            case STRING -> text(random);
            case BYTE_STRING -> bytes(random, depth < DEPTH ? 300 : random.nextInt(20) == 0 ? (1 << 20) + 10 : 6000);
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(7) - 1);
            case MESSAGE ->
                fill(message.newBuilderForField(field), random, depth - 1).build();
            case FLOAT, DOUBLE -> throw new AssertionError("no request has such a field: " + field);
        };
    }

    private static ByteString bytes(RandomSource random, int max) {
        return ByteString.copyFrom(Samples.array(random, random.nextInt(4) == 0 ? 0 : random.nextInt(max)));
    }

    private static String text(RandomSource random) {
        return random.nextInt(3) == 0
                ? ""
                : new String(Samples.array(random, random.nextInt(100)), StandardCharsets.ISO_8859_1);
    }

    private static void clear(Runnable call) {
        try {
            call.run();
        } catch (StatusRuntimeException refused) {
            assertThat(CLEAR).contains(refused.getStatus().getCode());
            assertThat(refused.getStatus().getDescription()).isNotBlank();
        }
    }

    /** Messages as bytes, as they are. */
    private static final class Untouched implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
