package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.RespClient;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.proto.transfer.v1.TransferServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two hundred clients send the same large request to nodes of the least memory, which is more than their heap holds.
 * Each gets its reply, no node ends, and all reservations return. Each command runs once in each {@link Wrapping} and
 * once on each {@link Way}. {@code -Ddotkv.large=REGEX} selects forms by their text, and {@code -Ddotkv.ways=REGEX}
 * ways.
 */
@Tag("acceptance")
@Nodes(6)
final class LargeRequestsTest {
    private static final int CLIENTS = 200;
    private static final String COMMANDS = "large-commands.txt";
    private static final String RPCS = "large-rpcs.txt";
    private static final String SELECTED = System.getProperty("dotkv.large", Soak.IS_ON ? ".*" : "");
    private static final String WAYS = System.getProperty("dotkv.ways", ".*");
    private static final byte[] JSON = ("{\"value\": \"" + LargeForm.BIG + "\"}").getBytes(StandardCharsets.UTF_8);

    private static final Map<String, MethodDescriptor<?, ?>> METHODS = Stream.of(
                    ReplicationServiceGrpc.getServiceDescriptor(),
                    CollectionServiceGrpc.getServiceDescriptor(),
                    StrictServiceGrpc.getServiceDescriptor(),
                    TransferServiceGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
            .collect(
                    Collectors.toMap(method -> method.getFullMethodName().replaceFirst(".*\\.", ""), method -> method));

    private final Multiset<String> failures = ConcurrentHashMultiset.create();
    private byte[] dumped = {};

    private enum Wrapping {
        ALONE,
        TRANSACTION,
        SCRIPT
    }

    private enum Way {
        AT_THE_HOME,
        THROUGH_ANOTHER_NODE,
        BESIDE_A_STALLED_REPLICA
    }

    private interface Work {
        void run(String own) throws Exception;
    }

    @Test
    void noNodeEndsOrRefuses() throws Exception {
        try (RunningCluster cluster = new RunningCluster(
                3,
                node -> node.withRedis().withDefaultDeadline().start(),
                "--memory-mib=512",
                "--default-deadline-ms=120000",
                "--max-deadline-ms=120000",
                "--metrics=127.0.0.1:0")) {
            fill(cluster.node(1));
            assertFormsAreComplete(cluster.node(1));
            for (Way way : Way.values()) {
                if (!way.name().matches(WAYS)) {
                    continue;
                }
                List<RunningNode> nodes = homeFirst(cluster);
                if (way == Way.BESIDE_A_STALLED_REPLICA) {
                    nodes.getLast().pause();
                }
                runAll(way, nodes.get(way == Way.THROUGH_ANOTHER_NODE ? 1 : 0), cluster);
            }
            assertThat(failures.entrySet())
                    .as(() -> failures
                            + cluster.nodes().stream().map(RunningNode::logTail).collect(Collectors.joining()))
                    .isEmpty();
            cluster.nodes().forEach(RunningNode::resume);
            for (RunningNode node : cluster.nodes()) {
                Calls.await(
                        node.name() + " has no reservations",
                        () -> node.metrics()
                                        .lines()
                                        .filter(line -> line.matches("dotkv_server_reserved_bytes\\{.*} 0(\\.0)?"))
                                        .count()
                                == 2);
                assertThat(node.logLines()).noneMatch(line -> line.contains("OutOf") || line.contains(" ERROR "));
            }
        }
    }

    private static List<RunningNode> homeFirst(RunningCluster cluster) throws IOException {
        try (RespClient client = cluster.node(1).connectRedis()) {
            String info = client.text("INFO");
            List<RunningNode> nodes = new ArrayList<>();
            cluster.nodes()
                    .forEach(node -> nodes.add(info.contains("dotkv_home:" + node.name()) ? 0 : nodes.size(), node));
            return nodes;
        }
    }

    private static void assertFormsAreComplete(RunningNode node) throws IOException {
        assertThat(LargeForm.namesIn(RPCS)).hasSameElementsAs(METHODS.keySet());
        try (RespClient client = node.connectRedis()) {
            List<?> names = (List<?>) Objects.requireNonNull(client.call("COMMAND", "LIST"));
            assertThat(names.stream().map(String::valueOf).filter(name -> !name.contains("|")))
                    .isSubsetOf(LargeForm.namesIn(COMMANDS));
        }
    }

    private void fill(RunningNode node) throws IOException {
        try (RespClient client = node.connectRedis()) {
            IntStream.range(0, 250).forEach(at -> client.call("SET", "long:" + at + "k".repeat(3_900), "v"));
            """
            set string BIG
            mset OWNS
            hset hash PAIRS
            hset field f BIG
            hset names BIG v
            rpush list WORDS
            rpush element BIG
            sadd set WORDS
            zadd zset SCORED
            geoadd geo PLACES 1 1 centre
            xadd stream 1-1 f BIG
            xgroup create stream group 0
            xreadgroup group group consumer streams stream >
            select 1
            set string BIG
            set expiring BIG ex 100000
            set {group}value BIG
            select 0""".lines().forEach(line -> call(client, LargeForm.parse(line).words("page", dumped)));
            dumped =
                    ((Reply.Bulk) call(client, List.of("DUMP", "list"))).bytes().array();
        }
    }

    private void runAll(Way way, RunningNode node, RunningCluster cluster) throws IOException {
        int turn = List.of(Way.values()).indexOf(way);
        for (LargeForm form : selected(COMMANDS)) {
            Wrapping wrapping = Wrapping.values()[turn++ % Wrapping.values().length];
            run(form, way + " " + wrapping, node, own -> send(node, form, wrapping, own));
            cluster.nodes()
                    .forEach(each -> assertThat(each.isAlive())
                            .as(() -> form + each.logTail())
                            .isTrue());
        }
        for (LargeForm form : selected(RPCS)) {
            if (!SELECTED.isEmpty() || turn++ % Way.values().length == 0) {
                run(form, way.name(), node, own -> rpc(node, form, own));
            }
        }
        if (way == Way.AT_THE_HOME) {
            try (HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
                run(LargeForm.parse("PUT and GET"), "HTTP", node, own -> putAndGet(http, node, own));
            }
        } else if (way == Way.BESIDE_A_STALLED_REPLICA) {
            run(LargeForm.parse("Pipeline OWN"), way.name(), node, own -> putAndGetInPipeline(node, own));
        }
    }

    private static List<LargeForm> selected(String resource) throws IOException {
        return LargeForm.allIn(resource).stream()
                .filter(form ->
                        SELECTED.isEmpty() ? form.isInGate() : form.label().matches(SELECTED))
                .toList();
    }

    private void run(LargeForm form, String how, RunningNode node, Work work) throws IOException {
        String name = (form.isStrict() ? "strict " : "") + form.name() + " " + how;
        if (!form.source().isEmpty()) {
            together("the copy for " + name, own -> send(node, form.copy(), Wrapping.ALONE, own));
        }
        together(name, work);
        if (form.text().contains("OWN") || how.equals("HTTP")) {
            LargeForm delete = form.beside(form.text().contains("OWNS") ? "del OWNED" : "del OWN OWN:0");
            together("the delete after " + name, own -> send(node, delete, Wrapping.ALONE, own));
        }
    }

    private void together(String name, Work work) {
        long beganNanos = System.nanoTime();
        int before = failures.size();
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, CLIENTS)
                    .forEach(number -> clients.execute(() -> {
                        try {
                            work.run("own" + number);
                        } catch (Exception | AssertionError e) {
                            String failure = name + ": " + "%.500s".formatted(e).replaceAll("\\d+", "#");
                            if (failures.add(failure, 1) == 0) {
                                System.out.println(failure);
                            }
                        }
                    }));
        }
        System.out.printf(
                "%s: %d ms, %d failed%n", name, (System.nanoTime() - beganNanos) / 1_000_000, failures.size() - before);
    }

    private void send(RunningNode node, LargeForm form, Wrapping wrapping, String own) throws IOException {
        List<Object> words = new ArrayList<>(form.words(own, dumped));
        try (RespClient client = node.connectRedis()) {
            client.socket().setSoTimeout(300_000);
            if (form.isStrict()) {
                call(client, List.of("SELECT", 1));
            }
            // A program of the strict database has one group.
            switch (form.isStrict() && form.name().equals("mget") ? Wrapping.ALONE : wrapping) {
                case ALONE -> call(client, words);
                case TRANSACTION ->
                    List.of(List.of("MULTI"), words, List.of("EXEC")).forEach(each -> call(client, each));
                case SCRIPT -> {
                    words.addAll(
                            0,
                            List.of(
                                    "EVAL",
                                    "return redis.call(unpack(ARGV))",
                                    1,
                                    form.isStrict() ? words.get(1) : own));
                    call(client, words);
                }
            }
        }
    }

    private static Reply call(RespClient client, List<?> words) {
        client.send(words.toArray());
        Reply reply = client.reply();
        for (Reply each : reply instanceof Reply.Items all ? all.items() : List.of(reply)) {
            if (each instanceof Reply.Failed error) {
                throw new AssertionError(error.text());
            }
        }
        return reply;
    }

    @SuppressWarnings("unchecked") // All rpcs have messages.
    private static void rpc(RunningNode node, LargeForm form, String own) throws IOException {
        var method = (MethodDescriptor<Message, Message>) Objects.requireNonNull(METHODS.get(form.name()));
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
        Message.Builder request =
                Objects.requireNonNull(marshaller.getMessagePrototype()).newBuilderForType();
        TextFormat.merge(
                form.text().substring(form.name().length()).replace("OWN", own).replace("BIG", LargeForm.BIG), request);
        Message answer = ClientCalls.blockingUnaryCall(
                node.channel(), method, CallOptions.DEFAULT.withDeadlineAfter(5, TimeUnit.MINUTES), request.build());
        assertThat(answer.toByteString().toString(StandardCharsets.ISO_8859_1).contains("OVERLOADED"))
                .as("a part was refused")
                .isFalse();
    }

    private static void putAndGetInPipeline(RunningNode node, String own) throws InterruptedException, StatusException {
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(node.channel())
                .withDeadlineAfter(5, TimeUnit.MINUTES)
                .pipeline();
        pipeline.write(PipelineRequest.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(own).setValue(LargeForm.BIG))
                .build());
        pipeline.write(PipelineRequest.newBuilder()
                .setGet(GetRequest.newBuilder().setKey("string"))
                .build());
        pipeline.halfClose();
        for (PipelineResponse answer : List.of(pipeline.read(), pipeline.read())) {
            assertThat(answer.hasFailure()).as(answer::toString).isFalse();
        }
    }

    private static void putAndGet(HttpClient http, RunningNode node, String own)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + node.endpoint() + "/v1/keys/" + own))
                .timeout(Duration.ofMinutes(5));
        // The other publishers copy the body, which keeps a slow client silent for longer than a node allows.
        HttpRequest.BodyPublisher body = HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(JSON));
        HttpRequest put = request.copy()
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.fromPublisher(body, JSON.length))
                .build();
        for (HttpRequest each : List.of(put, request.build())) {
            HttpResponse<String> answer = http.send(each, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer::body).isBetween(200, 204);
        }
    }
}
