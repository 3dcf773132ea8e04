package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.util.Durations;
import io.dotkv.acceptance.SpanCollector.Exported;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.launcher.Run;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.node.v1.GetConfigRequest;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.node.v1.SetConfigRequest;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.wire.TraceHeaders;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Traces, logs and live settings of three processes. */
@Tag("acceptance")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TracesAndLogsTest {
    private static final String CALLER = "00f067aa0ba902b7";

    @AutoClose
    private final SpanCollector collector = new SpanCollector();

    @AutoClose
    private final RunningCluster cluster =
            new RunningCluster("--partitions=16", "--log-format=json", "--otlp-traces", collector.url());

    private final RunningNode n1 = cluster.node(1);

    @BeforeAll
    void allTakeWrites() {
        Calls.answered("a put at ALL", () -> Calls.put(n1, "first", "v", "", Consistency.ALL));
        // On a busy machine, a replica can need more than a second for its first trace.
        Calls.await(
                "all return spans",
                () -> !run(0, "--trace get first --consistency all").err().contains("are missing"));
    }

    private Run run(int exitCode, String line) {
        Run run = Run.of((line + " -t 30s -e " + n1.endpoint()).split(" "));
        assertThat(run.exitCode()).as("%s: %s%s", line, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }

    @AfterEach
    void restoreSettings() {
        var node = NodeServiceGrpc.newBlockingStub(n1.channel()).withDeadlineAfter(30, TimeUnit.SECONDS);
        SetConfigRequest.Builder initial = SetConfigRequest.newBuilder();
        node.getConfig(GetConfigRequest.getDefaultInstance())
                .getSettingsList()
                .forEach(setting -> initial.putValues(setting.getName(), setting.getInitialValue()));
        node.setConfig(initial.build());
    }

    private static TraceContext sampled(String traceId) {
        return new TraceContext("00-" + traceId + "-" + CALLER + "-01", "shop=1");
    }

    /** Waits until the commits of all three replicas are exported, each below the span of the caller. */
    private List<Exported> exportedWrite(String traceId) {
        Calls.await("the whole trace is exported", () -> {
            List<Exported> spans = collector.spans(traceId);
            Set<String> ids = spans.stream().map(Exported::spanId).collect(Collectors.toSet());
            return spans.stream()
                                    .filter(span -> span.name().equals("shard commit"))
                                    .count()
                            >= 3
                    && spans.stream()
                            .map(Exported::parentId)
                            .filter(id -> !ids.contains(id))
                            .toList()
                            .equals(List.of(CALLER));
        });
        return collector.spans(traceId);
    }

    private JsonObject logged(String text) {
        Calls.await(
                "the line is written",
                () -> n1.logLines().stream().anyMatch(line -> line.contains(text) && line.endsWith("}")));
        return JsonParser.parseString(n1.logLines().stream()
                        .filter(line -> line.contains(text))
                        .findFirst()
                        .orElseThrow())
                .getAsJsonObject();
    }

    @Test
    void theTreeOfAPutHasTheShardsOfAllReplicas() {
        Run put = run(0, "--trace put tree v --consistency all --request-id order-1");
        assertThat(put.err())
                .containsPattern("ReplicationService/Put +n1 .*consistency=ALL request_id=order-1")
                .containsPattern("─ apply +n1 .*peer=n3\\n.*└─ serve apply +n3");
        cluster.nodes().forEach(node -> assertThat(put.err()).containsPattern("└─ shard commit +" + node.name()));
        assertThat(put.out()).doesNotContain("shard");
    }

    @Test
    void readsScansBatchesAndStrictKeysAreTraced() {
        assertThat(run(0, "--trace get first --consistency all").err()).containsPattern("serve read +n2");
        assertThat(run(0, "--trace scan --consistency all").err()).containsPattern("reader work +n2");
        assertThat(run(0, "--trace put a 1 b 2").err())
                .containsPattern("(?s)PutMany.*coordinate write.*coordinate write");
        assertThat(run(0, "--trace strict put k v").err()).contains("propose", "accept", "serve paxos");
        assertThat(Run.of("--trace", "version").exitCode()).isEqualTo(2);
    }

    @Test
    void theContextOfACallerReachesAllReplicasAndItsSecretsReachNothing() {
        run(0, "node-config set log-level=trace slow-request-ms=0 slow-logs-per-second=100");
        String traceId = "a".repeat(32);
        Metadata credentials = new Metadata();
        credentials.put(Metadata.Key.of("cookie", Metadata.ASCII_STRING_MARSHALLER), "s3cr3t");
        String requestId = n1.replication()
                .withInterceptors(
                        TraceHeaders.sending(sampled(traceId)), MetadataUtils.newAttachHeadersInterceptor(credentials))
                .put(PutRequest.newBuilder().setKey("s3cr3t").setValue("s3cr3t").build())
                .getRequestId();

        assertThat(exportedWrite(traceId)).extracting(Exported::tracestate).containsOnly("shop=1");
        JsonObject line = logged(traceId);
        assertThat(line.get("request_id").getAsString()).isEqualTo(requestId);
        assertThat(line.get("node").getAsString()).isEqualTo("n1");
        assertThat(line.get("peer").getAsString()).matches(".+:\\d+");
        assertThat(collector.text()).contains(requestId).doesNotContain("s3cr3t");
        assertThat(n1.logLines())
                .allMatch(text -> JsonParser.parseString(text).isJsonObject())
                .noneMatch(text -> text.contains("s3cr3t") || text.contains("733363723374"));
    }

    @Test
    void anOperationOfAPipelineHasItsOwnTraceAndLogLine() throws Exception {
        run(0, "node-config set slow-request-ms=0 slow-logs-per-second=100");
        String traceId = "b".repeat(32);
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(n1.channel())
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .pipeline();
        pipeline.write(PipelineRequest.newBuilder()
                .setTraceparent(sampled(traceId).traceparent())
                .setPut(PutRequest.newBuilder().setKey("piped").setValue("v"))
                .build());
        String requestId = pipeline.read().getPut().getRequestId();
        pipeline.halfClose();

        assertThat(exportedWrite(traceId)).anyMatch(span -> span.name().endsWith("/Pipeline/Put"));
        assertThat(logged(traceId).get("request_id").getAsString()).isEqualTo(requestId);
    }

    @Test
    void aLimitHoldsAtOnce() {
        // A conditional put is admitted twice: for its read and for its write.
        run(0, "node-config set max-requests=1");
        assertThat(run(4, "--trace put limited v --if-absent").err())
                .contains("too many requests", "error.type=RESOURCE_EXHAUSTED");
        run(0, "node-config set max-requests=100");
        run(0, "put limited v --if-absent");
    }

    @Test
    void aDeadlineHoldsAtOnceAndStatusReportsTheDifference() {
        run(0, "lease lock " + run(0, "lease grant --ttl 5m").out().strip() + " job");
        String second = run(0, "lease grant --ttl 5m").out().strip();
        run(0, "node-config set max-deadline-ms=1500");

        long startNanos = System.nanoTime();
        try {
            var _ = LockServiceGrpc.newBlockingStub(n1.channel())
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .lock(LockRequest.newBuilder()
                            .setName("job")
                            .setLease(second)
                            .setWait(Durations.fromSeconds(50))
                            .build());
        } catch (StatusRuntimeException onABusyMachine) {
            assertThat(onABusyMachine).hasMessageContaining("DEADLINE_EXCEEDED");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(Duration.ofSeconds(30));
        assertThat(Run.of("cluster", "status", "-e", n1.endpoint()).out()).contains("max-deadline-ms", "1500");
    }

    @Test
    void settingsAreChangedOnOneNodeOrAllAndInvalidOnesAreRefused() {
        run(0, "node-config set max-scans=7 --all");
        run(0, "node-config set max-scans=8");
        assertThat(run(6, "node-config set max-scans=9 trace-ratio=2").err()).contains("trace-ratio takes 0 to 1");
        assertThat(run(0, "node-config get max-scans --all -o raw").out()).isEqualTo("8\n7\n7\n");
        assertThat(run(0, "node-config get max-scans -o json").out()).contains("\"initialValue\":\"16\"");
        run(2, "node-config get listen");
    }

    @Test
    void theDocumentsListAllSettingsAndTheirCommandsRun() throws IOException {
        String reference = Files.readString(Path.of("../docs/reference/options.md"));
        String options = Run.of("node", "--help").out();
        run(0, "node-config get")
                .out()
                .lines()
                .skip(1)
                .map(line -> line.split(" +", -1)[1])
                .forEach(name -> {
                    assertThat(reference).containsPattern("(?m)^\\| `--" + name + "` .*\\*live\\*");
                    assertThat(options).contains("--" + name);
                });
        List<String> commands = Pattern.compile("(?m)^(?:\\$ )?dotkv ((?:node-config|--trace) .*)")
                .matcher(Files.readString(Path.of("../docs/operate/monitor.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(commands).isNotEmpty();
        commands.forEach(command -> run(0, command.replace(" -e localhost:3001", "")));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aRequestThatWaitsForADeadReplicaShowsItsWait() {
        cluster.node(3).kill();
        Calls.await("n1 has noticed", () -> n1.sees("n3", Health.DEAD));
        assertThat(run(4, "--trace put waits v --consistency all").err())
                .contains("wait for replicas", "coordinate write", "error.type=UNAVAILABLE");
        assertThat(run(4, "node-config set max-scans=5 --all").err()).contains("n3 was skipped");
    }
}
