package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.UpdateResponse;
import io.dotkv.proto.replication.v1.Value;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The calls that the tests make. */
final class Calls {
    /** How long a test waits for what must happen. It judges no speed: it only ends a test that would hang. */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    /** A try is a call, a scrape or a whole command, and takes its CPU time from the nodes that are waited for. */
    private static final Duration BETWEEN_TRIES = Duration.ofMillis(100);

    private Calls() {}

    static PutResponse put(RunningNode node, String key, String value, String context, Consistency level) {
        return node.replication()
                .put(PutRequest.newBuilder()
                        .setKey(key)
                        .setValue(value)
                        .setContext(context)
                        .setConsistency(level)
                        .build());
    }

    static PutResponse put(RunningNode node, String key, String value) {
        return put(node, key, value, "", Consistency.QUORUM);
    }

    static GetResponse get(RunningNode node, String key, Consistency level) {
        return node.replication()
                .get(GetRequest.newBuilder().setKey(key).setConsistency(level).build());
    }

    /** Waits until the condition holds. While its calls fail, it does not. */
    static void await(String what, BooleanSupplier condition) {
        await(PATIENCE, what, condition);
    }

    /** The same, for what may take longer than {@link #PATIENCE}. */
    static void await(Duration limit, String what, BooleanSupplier condition) {
        Until.isTrue(limit, what, () -> {
            boolean holds = holds(condition);
            if (!holds) {
                Until.pause(BETWEEN_TRIES);
            }
            return holds;
        });
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (StatusRuntimeException failed) {
            return false;
        }
    }

    /** Waits until a call is answered; the answer. */
    static <T> T answered(String what, Supplier<T> call) {
        return answered(PATIENCE, what, call);
    }

    static <T> T answered(Duration limit, String what, Supplier<T> call) {
        List<T> answers = new ArrayList<>();
        await(limit, what, () -> answers.add(call.get()));
        return answers.getFirst();
    }

    /** Makes an update that is written in the text format of protocol buffers. */
    static UpdateResponse update(RunningNode node, String update) {
        try {
            return node.replication().update(TextFormat.parse(update, UpdateRequest.class));
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(update, e);
        }
    }

    /** Everything under a key. */
    static Content read(RunningNode node, String key, Consistency level) {
        return node.replication()
                .read(ReadRequest.newBuilder().setKey(key).setConsistency(level).build())
                .getContent();
    }

    /** Runs a command, which must succeed; what it wrote. */
    static String command(String endpoints, String... words) {
        Run run = Run.of(Stream.concat(Stream.of(words), Stream.of("--endpoint", endpoints))
                .toArray(String[]::new));
        assertThat(run.exitCode())
                .as("%s: %s%s", String.join(" ", words), run.out(), run.err())
                .isZero();
        return run.out();
    }

    static List<String> values(GetResponse response) {
        return response.getValuesList().stream().map(Value::getValue).toList();
    }

    /** What a failed write says of itself. */
    static Optional<WriteOutcome> outcome(StatusRuntimeException failure) {
        return detail(failure, WriteOutcome.class);
    }

    /** A detail of this type. */
    static <T extends Message> Optional<T> detail(StatusRuntimeException failure, Class<T> type) {
        com.google.rpc.Status status = Objects.requireNonNull(StatusProto.fromThrowable(failure));
        return status.getDetailsList().stream()
                .filter(detail -> detail.is(type))
                .findFirst()
                .map(detail -> {
                    try {
                        return detail.unpack(type);
                    } catch (InvalidProtocolBufferException e) {
                        throw new IllegalStateException(e);
                    }
                });
    }
}
