package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.redis.RedisNodes;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The law that peers accept whatever a replica stores, for the writes of gRPC, which also serves HTTP. Requests are
 * filled from their descriptors, so a new field takes part by itself.
 */
@Tag("integration")
class ExtremeRequestsTest {
    private static final List<MethodDescriptor<? extends Message, ? extends Message>> WRITES = List.of(
            ReplicationServiceGrpc.getPutMethod(),
            ReplicationServiceGrpc.getUpdateMethod(),
            ReplicationServiceGrpc.getExpireMethod(),
            ReplicationServiceGrpc.getPutManyMethod(),
            StrictServiceGrpc.getPutMethod(),
            StrictServiceGrpc.getIncrementMethod(),
            StrictServiceGrpc.getExpireMethod(),
            StrictServiceGrpc.getBatchMethod(),
            StrictServiceGrpc.getNextMethod(),
            LockServiceGrpc.getGrantMethod());

    /** A request may be refused for what it asks. Any other status shows that nodes disagree, or a defect. */
    private static final List<Status.Code> REFUSALS = List.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.OUT_OF_RANGE,
            Status.Code.NOT_FOUND);

    private static final List<Long> NUMBERS =
            List.of(1L, 600L, -1L, (1L << 31) - 1, (1L << 48) - 1, 1L << 48, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<Long> SECONDS =
            List.of(600L, 3_000_000_000L, 253_402_300_799L, 281_474_976_711L, 315_576_000_000L, Long.MAX_VALUE, -1L);
    private static final List<Integer> LENGTHS = List.of(1, 1, 1, 128, 255, 256, 1_024, 4_096, 65_536);
    private static final int ROUNDS = Soak.size(60, 2_000);

    private final Random random = new Random(Long.getLong("dotkv.seed", 1));

    @Test
    void aWriteIsRefusedAtOnceOrReachesAllReplicas() {
        try (RedisNodes nodes = RedisNodes.start(3)) {
            String endpoint = "127.0.0.1:" + nodes.node(0).port();
            ManagedChannel channel = Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create())
                    .build();
            try {
                for (var write : WRITES) {
                    int taken = 0;
                    for (int round = 0; round < ROUNDS; round++) {
                        taken += isTaken(channel, write) ? 1 : 0;
                    }
                    assertThat(taken).as(write.getFullMethodName()).isPositive();
                }
            } finally {
                channel.shutdownNow();
            }

            assertThat(Run.of("cluster", "converge", "--wait", "-e", endpoint).exitCode())
                    .isZero();
            assertThat(Run.of("scrub", "-e", endpoint).exitCode()).isZero();
        }
    }

    private <Q extends Message> boolean isTaken(ManagedChannel channel, MethodDescriptor<Q, ?> write) {
        Q empty = write.parseRequest(ByteString.EMPTY.newInput());
        Q request = write.parseRequest(fill(empty.toBuilder(), 0).toByteString().newInput());
        try {
            var _ = ClientCalls.blockingUnaryCall(
                    channel, write, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES), request);
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode())
                    .as("%s of %s: %.300s", e.getMessage(), write.getFullMethodName(), request)
                    .isIn(REFUSALS);
            return false;
        }
    }

    /** Sets what names the key, the level, and up to two other fields. More would nearly always be refused. */
    private Message fill(Message.Builder message, int depth) {
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        for (int count = fields.isEmpty() || depth > 5 ? 0 : 1 + random.nextInt(2); count > 0; count--) {
            FieldDescriptor field = oneOf(fields);
            if (field.isRepeated()) {
                message.addRepeatedField(field, valueOf(message, field, depth));
            } else {
                message.setField(field, valueOf(message, field, depth));
            }
        }
        for (FieldDescriptor field : fields) {
            switch (field.getName()) {
                case "consistency" -> message.setField(field, Consistency.ALL.getValueDescriptor());
                case "key", "name" -> {
                    if (!message.hasField(field) && random.nextInt(8) > 0) {
                        message.setField(field, "k" + random.nextInt(8));
                    }
                }
                default -> {}
            }
        }
        return message.build();
    }

    private Object valueOf(Message.Builder owner, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> oneOf(NUMBERS).intValue();
            case LONG -> oneOf(NUMBERS);
            case FLOAT -> oneOf(List.of(Float.MAX_VALUE, Float.NaN));
            case DOUBLE -> oneOf(List.of(Double.MAX_VALUE, Double.NEGATIVE_INFINITY, Double.NaN));
            case BOOLEAN -> true;
            case STRING -> oneOf(List.of("x", "\0", "é")).repeat(oneOf(LENGTHS));
            case BYTE_STRING -> ByteString.copyFrom(new byte[oneOf(LENGTHS)]);
            case ENUM -> oneOf(Objects.requireNonNull(field.getEnumType()).getValues());
            case MESSAGE ->
                switch (owner.newBuilderForField(field)) {
                    case Duration.Builder duration ->
                        duration.setSeconds(oneOf(SECONDS)).build();
                    case Timestamp.Builder time ->
                        time.setSeconds(oneOf(SECONDS)).build();
                    case Message.Builder inner -> fill(inner, depth + 1);
                };
        };
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
