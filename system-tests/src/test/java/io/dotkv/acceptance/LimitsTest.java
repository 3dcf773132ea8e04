package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.Entry;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.Presence;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import io.dotkv.proto.replication.v1.RegisterChange;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc.ReplicationServiceBlockingStub;
import io.dotkv.proto.replication.v1.ScanRequest;
import io.dotkv.proto.replication.v1.ScanResponse;
import io.dotkv.proto.replication.v1.SetChange;
import io.dotkv.proto.replication.v1.UpdateRequest;
import io.dotkv.proto.replication.v1.Value;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every limit that a client can meet, at the limit and one above, through clients that nobody has configured. */
@Tag("acceptance")
@Tag("soak")
final class LimitsTest {
    private static final int MIB = 1 << 20;
    private static final int MAX_VALUE = 6 * MIB;
    private static final int MAX_KEY = MAX_VALUE + 4 * MIB;
    private static final String[] OPTIONS = {
        "--max-value-bytes", Integer.toString(MAX_VALUE), "--max-siblings", "7", "--memory-mib", "900"
    };

    static IntStream sizes() {
        return Program.SOAK ? IntStream.of(1, 3) : IntStream.of(3);
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void whatAClusterTakesItGivesBackAndWhatIsOneAboveItRefuses(int nodes) {
        try (RunningCluster cluster = new RunningCluster(nodes, RunningNode::start, OPTIONS)) {
            new Walk(cluster.nodes()).run();
        }
    }

    private static final class Walk {
        private final List<RunningNode> nodes;
        private int calls;

        Walk(List<RunningNode> nodes) {
            this.nodes = nodes;
        }

        void run() {
            keys();
            values();
            siblingsInNumber();
            siblingsInBytes();
            dataTypes();
            tokensAndPages();
            messages();
            assertThat(nodes).allMatch(RunningNode::isAlive);
        }

        /** Another node each time, by a channel with the limits of gRPC. */
        private <T> T client(Function<ReplicationServiceBlockingStub, T> call) {
            RunningNode node = nodes.get(calls++ % nodes.size());
            ManagedChannel channel = NettyChannelBuilder.forAddress("localhost", node.port())
                    .usePlaintext()
                    .build();
            try {
                return call.apply(
                        ReplicationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS));
            } finally {
                channel.shutdownNow();
            }
        }

        /** At the limit a call is done, and one above it is refused. */
        private static void limit(int limit, IntConsumer call) {
            call.accept(limit);
            assertRefused("INVALID_REQUEST", () -> call.accept(limit + 1));
        }

        private void keys() {
            limit(4096, size -> put("k".repeat(size), text(1), ""));
            assertThat(get("k".repeat(4096)).getValuesCount()).isEqualTo(1);
            assertRefused("INVALID_REQUEST", () -> put("", text(1), ""));
            delete("k".repeat(4096));
        }

        private void values() {
            for (int size : new int[] {0, 4 * MIB - 1, 4 * MIB, 4 * MIB + 1, MAX_VALUE}) {
                ByteString value = bytes(size);
                put("value " + size, value, "");
                for (int times = 0; times < nodes.size(); times++) {
                    assertThat(large("value " + size).getValues(0).getRawValue())
                            .isEqualTo(value);
                }
                assertThat(entries(ScanRequest.newBuilder()
                                .setPrefix("value " + size)
                                .setMaxAnswerBytes(64 * MIB)))
                        .singleElement()
                        .satisfies(entry ->
                                assertThat(entry.getValues(0).getRawValue()).isEqualTo(value));
            }
            assertRefused("INVALID_REQUEST", () -> put("too large", bytes(MAX_VALUE + 1), ""));
            assertThat(get("too large").getPresence()).isEqualTo(Presence.NOT_FOUND);
            assertRefused("ANSWER_TOO_LARGE", () -> get("value " + MAX_VALUE));
            List<Entry> all = entries(ScanRequest.newBuilder().setPrefix("value "));
            assertThat(all).hasSize(5);
            assertThat(all.stream().filter(entry -> entry.getLeftOutCount() > 0).map(Entry::getKey))
                    .contains("value " + (4 * MIB + 1), "value " + MAX_VALUE);
            put("value " + MAX_VALUE, text(1), "");
            assertThat(get("value " + MAX_VALUE).getValuesCount()).isEqualTo(1);
            all.forEach(entry -> delete(entry.getKey()));
            assertThat(entries(ScanRequest.newBuilder().setPrefix("value "))).isEmpty();
        }

        private void siblingsInNumber() {
            String nothing = get("siblings").getContext();
            for (int sibling = 0; sibling < 7; sibling++) {
                put("siblings", text(sibling), nothing);
            }
            assertRefused("TOO_MANY_SIBLINGS", () -> put("siblings", text(7), nothing));
            GetResponse all = get("siblings");
            assertThat(all.getValuesCount()).isEqualTo(7);
            put("siblings", text(8), all.getContext());
            assertThat(get("siblings").getValuesCount()).isEqualTo(1);
        }

        private void siblingsInBytes() {
            String nothing = get("heavy").getContext();
            for (int sibling = 0; sibling < 5; sibling++) {
                put("heavy", bytes(MAX_KEY / 5, sibling), nothing);
            }
            assertRefused("TOO_MANY_SIBLINGS", () -> put("heavy", text(1), nothing));
            assertThat(large("heavy").getValuesCount()).isEqualTo(5);
            GetResponse first = get("heavy");
            assertThat(first.getValuesCount()).isPositive();
            assertThat(first.getValuesCount() + first.getLeftOutCount()).isEqualTo(5);
            assertThat(read(first)).hasSize(5);
            assertThat(entries(ScanRequest.newBuilder().setPrefix("heavy")))
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.getValuesCount() + entry.getLeftOutCount())
                            .isEqualTo(5));
            // What a part covers is replaced, and nothing of what it left out.
            put("heavy", bytes(10), first.getContext());
            assertThat(large("heavy").getValuesCount()).isEqualTo(1 + first.getLeftOutCount());
            assertThat(large("heavy").getValuesList().stream().map(Value::getDot))
                    .containsAll(first.getLeftOutList());
            delete("heavy");
            assertThat(get("heavy").getPresence()).isEqualTo(Presence.NOT_FOUND);
        }

        /** All values of a key, part by part. */
        private List<String> read(GetResponse first) {
            List<String> dots = new ArrayList<>();
            GetResponse part = first;
            while (true) {
                part.getValuesList().forEach(value -> dots.add(value.getDot()));
                List<String> rest = part.getLeftOutList().stream()
                        .filter(dot -> !dots.contains(dot))
                        .toList();
                if (rest.isEmpty()) {
                    return dots;
                }
                part = client(stub -> stub.get(
                        GetRequest.newBuilder().setKey("heavy").addAllDots(rest).build()));
                assertThat(part.getValuesCount()).isPositive();
            }
        }

        private void dataTypes() {
            limit(4096, size -> update(List.of("e".repeat(size))));
            limit(
                    256,
                    count -> update(IntStream.range(0, count)
                            .mapToObj("element %d"::formatted)
                            .toList()));
            limit(MAX_VALUE, size -> register(bytes(size)));
            ReadRequest read = ReadRequest.newBuilder().setKey("register").build();
            assertRefused("ANSWER_TOO_LARGE", () -> client(stub -> stub.read(read)));
            ReadRequest large = read.toBuilder().setMaxAnswerBytes(64 * MIB).build();
            Content content = nodes.getFirst().replication().read(large).getContent();
            assertThat(content.getLastWrite().getRawValue()).isEqualTo(bytes(MAX_VALUE));
            delete("register");
            delete("set");
        }

        private void tokensAndPages() {
            assertRefused("MALFORMED_TOKEN", () -> put("context", text(1), "c".repeat(16_385)));
            PutRequest put =
                    PutRequest.newBuilder().setKey("named").setValue("v").build();
            limit(
                    64,
                    size -> client(stub -> stub.put(
                            put.toBuilder().setRequestId("i".repeat(size)).build())));
            limit(
                    10_000,
                    size -> client(stub ->
                            stub.scan(ScanRequest.newBuilder().setPageSize(size).build())));
            GetRequest get = GetRequest.newBuilder().setKey("k").build();
            limit(
                    64 * MIB,
                    size -> client(stub ->
                            stub.get(get.toBuilder().setMaxAnswerBytes(size).build())));
        }

        private void messages() {
            assertThatThrownBy(() -> put("message", bytes(64 * MIB + 1), ""))
                    .isInstanceOf(StatusRuntimeException.class);
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("much", Metadata.ASCII_STRING_MARSHALLER), "m".repeat(20_000));
            assertThatThrownBy(() ->
                            client(stub -> stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                                    .get(GetRequest.newBuilder().setKey("k").build())))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(get("siblings").getValuesCount()).isEqualTo(1);
        }

        private void update(List<String> elements) {
            client(stub -> stub.update(UpdateRequest.newBuilder()
                    .setKey("set")
                    .setSet(SetChange.newBuilder().addAllAdd(elements))
                    .build()));
        }

        private void register(ByteString value) {
            client(stub -> stub.update(UpdateRequest.newBuilder()
                    .setKey("register")
                    .setLastWrite(RegisterChange.newBuilder().setRawValue(value))
                    .build()));
        }

        private void put(String key, ByteString value, String context) {
            client(stub -> stub.put(PutRequest.newBuilder()
                    .setKey(key)
                    .setRawValue(value)
                    .setContext(context)
                    .setConsistency(Consistency.ALL)
                    .build()));
        }

        private void delete(String key) {
            client(stub -> stub.delete(DeleteRequest.newBuilder()
                    .setKey(key)
                    .setConsistency(Consistency.ALL)
                    .build()));
        }

        private GetResponse get(String key) {
            return client(stub -> stub.get(GetRequest.newBuilder()
                    .setKey(key)
                    .setMaxAnswerBytes(4 * MIB)
                    .build()));
        }

        /** By a client that takes large answers, and says so. */
        private GetResponse large(String key) {
            return nodes.get(calls++ % nodes.size())
                    .replication()
                    .get(GetRequest.newBuilder()
                            .setKey(key)
                            .setForm(Form.RAW)
                            .setMaxAnswerBytes(64 * MIB)
                            .build());
        }

        private List<Entry> entries(ScanRequest.Builder scan) {
            List<Entry> entries = new ArrayList<>();
            String token = "";
            do {
                boolean isDefault = scan.getMaxAnswerBytes() == 0;
                ScanRequest request = scan.clone()
                        .setMaxAnswerBytes(isDefault ? 4 * MIB : scan.getMaxAnswerBytes())
                        .setForm(Form.RAW)
                        .setPageToken(token)
                        .build();
                ScanResponse page = isDefault
                        ? client(stub -> stub.scan(request))
                        : nodes.getFirst().replication().scan(request);
                page.getEntriesList()
                        .forEach(entry -> entries.add(entry.toBuilder()
                                .setKey(entry.getRawKey().toStringUtf8())
                                .build()));
                token = page.getNextPageToken();
            } while (!token.isEmpty());
            return entries;
        }
    }

    private static ByteString text(int number) {
        return ByteString.copyFromUtf8("value " + number);
    }

    private static ByteString bytes(int size) {
        return bytes(size, size);
    }

    private static ByteString bytes(int size, long seed) {
        byte[] bytes = new byte[size];
        new Random(seed).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private static void assertRefused(String reason, ThrowingCallable call) {
        StatusRuntimeException refusal = catchThrowableOfType(StatusRuntimeException.class, call);
        assertThat(refusal).as("refused as %s", reason).isNotNull();
        assertThat(refusal.getStatus().getCode())
                .as("%s", refusal.getStatus())
                .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);
        assertThat(Calls.detail(refusal, ErrorInfo.class).map(ErrorInfo::getReason))
                .as("%s", refusal.getStatus())
                .contains(reason);
    }
}
