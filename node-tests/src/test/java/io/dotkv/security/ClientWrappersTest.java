package io.dotkv.security;

import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.launcher.node.ClientWrappers;
import io.dotkv.launcher.node.SecurityOptions;
import io.dotkv.net.HostPort;
import io.dotkv.proto.security.v1.Grant;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Role;
import io.dotkv.replication.api.BatchOperation;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Portion;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.server.EventLoops;
import io.dotkv.server.connection.EncryptedConnections;
import io.dotkv.telemetry.live.InitialSettings;
import io.dotkv.telemetry.live.LogFormat;
import io.dotkv.telemetry.live.LogLevels;
import io.dotkv.telemetry.metrics.MetricsSettings;
import io.dotkv.telemetry.metrics.NodeMetrics;
import io.dotkv.telemetry.trace.Diagnostics;
import io.dotkv.tls.Secrets;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The wrappers of a node around a layer that fails everything, called as a further protocol would: without gRPC. */
@Tag("integration")
final class ClientWrappersTest {

    private static final TraceContext SAMPLED = new TraceContext("00-" + "a".repeat(32) + "-00f067aa0ba902b7-01", "");
    private static final Failure REACHED = new Failure(Failure.Reason.NO_CLUSTER, "It has reached the layer.");

    @TempDir
    Path folder;

    private final PolicyCluster cluster = new PolicyCluster();
    private final Policy.Builder policy = Policy.newBuilder();
    private final List<Span> reached = new ArrayList<>();
    private Supplier<CompletionStage<?>> layer = () -> Result.refused(REACHED);

    private NodeSecurity security;
    private NodeMetrics metrics;
    private Diagnostics diagnostics;

    private final EventLoops loops = new EventLoops(1);
    private int metricsPort;
    private ClientApi api;

    @BeforeEach
    void start() throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        security = NodeSecurity.open(
                CommandLine.populateCommand(
                                new SecurityOptions(), "--certs=" + folder.resolve("n1"), "--audit-writes=app/")
                        .settings("n1", new HostPort("127.0.0.1", 0)),
                folder,
                1 << 20);
        security.follow(cluster);
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            metricsPort = free.getLocalPort();
        }
        metrics = new NodeMetrics(
                new MetricsSettings(Optional.of(new HostPort("127.0.0.1", metricsPort)), Optional.empty(), false),
                "n1",
                loops,
                Optional.empty(),
                security::admitsToMetrics);
        diagnostics = new Diagnostics(
                "n1",
                new InitialSettings(
                        1,
                        1,
                        new InitialSettings.Logs(LogFormat.TEXT, LogLevels.configured(), 0, 0),
                        new InitialSettings.Traces(Optional.empty(), BigDecimal.ZERO, 1000)),
                new SystemClock(),
                _ -> Optional.empty(),
                () -> "");
        api = new ClientWrappers(
                        diagnostics, security, metrics.operations(), new ByteBudget(1 << 20), level -> level.in(false))
                .around(GuardedNode.api((_, _) -> {
                    reached.add(Span.current());
                    return layer.get();
                }));
    }

    @AfterEach
    void stop() {
        diagnostics.close();
        metrics.close();
        security.close();
        loops.close();
    }

    private Principal login(String name, Role role, String prefix) {
        policy.addUsersBuilder()
                .setName(name)
                .addGrants(Grant.newBuilder().setRole(role).setPrefix(prefix));
        policy.addTokensBuilder().setUser(name).setSha256(Secrets.hash(name));
        cluster.store(policy.build());
        return security.login(EncryptedConnections.open(), "Bearer " + name);
    }

    private CompletableFuture<? extends Result<?>> begin(Principal caller, Operation<?> operation) {
        String name = operation.getClass().getSimpleName();
        return api.execute(new RequestContext(caller, () -> "127.0.0.1:1", name, name, SAMPLED), operation)
                .toCompletableFuture();
    }

    private void assertDenied(Principal caller, List<Operation<?>> operations, String reason) {
        reached.clear();
        for (Operation<?> operation : operations) {
            assertThat(((Result.NotApplied<?>) begin(caller, operation).join())
                            .failure()
                            .name())
                    .as("%s", operation)
                    .isEqualTo(reason);
        }
        assertThat(reached).isEmpty();
    }

    private void assertAllowed(Principal caller, List<Operation<?>> operations) {
        for (Operation<?> operation : operations) {
            reached.clear();
            var _ = begin(caller, operation).join();
            assertThat(reached).as("%s", operation).hasSize(1);
        }
    }

    /** Waits until a file of the audit log has a line for each of these operations, and no others. */
    private void assertAudited(String file, List<Operation<?>> operations) throws Exception {
        Path path = folder.resolve("audit/" + file + ".jsonl");
        await(
                "the lines are written",
                () -> Files.readString(path)
                                .chars()
                                .filter(each -> each == '\n')
                                .count()
                        >= operations.size());
        assertThat(Files.readAllLines(path))
                .map(line -> line.replaceAll(".*\"rpc\":\"(\\w+)\".*", "$1"))
                .containsExactlyElementsOf(
                        Lists.transform(operations, each -> each.getClass().getSimpleName()));
    }

    private static List<Operation<?>> both(List<Operation<?>> some, List<Operation<?>> others) {
        return Stream.concat(some.stream(), others.stream()).toList();
    }

    @Test
    void thereIsASampleOfEveryType() {
        assertThat(SampleOperations.all("k"))
                .<Class<?>>map(Object::getClass)
                .containsExactlyInAnyOrderElementsOf(
                        SampleOperations.typesOf(Operation.class).toList());
    }

    @Test
    void withoutALoginEverythingIsDeniedAndRecorded() throws Exception {
        assertDenied(Principal.ANONYMOUS, SampleOperations.all("app/k"), "NO_CREDENTIALS");
        assertAudited("denied", SampleOperations.all("app/k"));
    }

    @Test
    void aUserIsDeniedOutsideOfItsPrefix() {
        Principal web = login("web", Role.READ_WRITE, "app/");
        assertAllowed(web, both(SampleOperations.reading("app/k"), SampleOperations.writing("app/k")));
        assertAllowed(web, both(SampleOperations.revealing("app/k"), SampleOperations.onLeases()));
        assertDenied(web, both(SampleOperations.reading("apple"), SampleOperations.writing("apple")), "ROLE_MISSING");
        assertDenied(web, both(SampleOperations.operating(), SampleOperations.restoring()), "ROLE_MISSING");
    }

    @Test
    void eachRoleAllowsItsOwnOperationsOnly() {
        Principal reader = login("reader", Role.READ, "");
        assertAllowed(reader, SampleOperations.reading("k"));
        assertDenied(reader, both(SampleOperations.writing("k"), SampleOperations.onLeases()), "ROLE_MISSING");
        Principal writer = login("writer", Role.WRITE, "");
        assertAllowed(writer, SampleOperations.writing("k"));
        assertDenied(writer, both(SampleOperations.reading("k"), SampleOperations.revealing("k")), "ROLE_MISSING");
        Principal operator = login("operator", Role.OPERATE, "");
        assertAllowed(operator, SampleOperations.operating());
        assertDenied(operator, both(SampleOperations.reading("k"), SampleOperations.restoring()), "ROLE_MISSING");
    }

    @Test
    void everyOperationButASessionACommitOrASpillCountsForTheRateOfItsUser() {
        Principal admin = login("admin", Role.ADMIN, "");
        policy.getUsersBuilder(0).getLimitsBuilder().setRequestsPerSecond(1);
        cluster.store(policy.build());
        Operation<PlainValues> get = new Operation.Read(Key.of("k"), Consistency.ONE, 0);
        var _ = begin(admin, new BatchOperation.GetMany(Collections.nCopies(1000, get), Portion.USUAL_BYTES));
        List<Operation<?>> all = SampleOperations.all("k");
        assertDenied(admin, all.subList(0, all.size() - 3), "RATE_LIMITED");
        assertAllowed(admin, all.subList(all.size() - 3, all.size()));
    }

    @Test
    void writesAndTheOperationsOfOperatorsAreAudited() throws Exception {
        assertAllowed(
                login("admin", Role.ADMIN, ""), both(SampleOperations.writing("other"), SampleOperations.all("app/k")));
        assertAudited("writes", SampleOperations.writing("app/k"));
        assertAudited("calls", both(SampleOperations.operating(), SampleOperations.restoring()));
    }

    @Test
    void everyFailureIsCountedOnceAndOperationsOnKeysAreTimed() throws Exception {
        List<Operation<?>> all = SampleOperations.all("k");
        assertAllowed(login("admin", Role.ADMIN, ""), all);
        try (InputStream in = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "dotkv_request_failures_total{reason=\"no_cluster\"} " + all.size() + ".0",
                            "dotkv_request_duration_seconds_count{level=\"one\",operation=\"get\",outcome=\"failed\"} 2",
                            "dotkv_request_duration_seconds_count{level=\"one\",operation=\"read\",outcome=\"failed\"} 2",
                            "dotkv_request_duration_seconds_count{level=\"one\",operation=\"delete\",outcome=\"failed\"} 2",
                            "dotkv_request_duration_seconds_count{level=\"one\",operation=\"scan\",outcome=\"failed\"} 1",
                            "dotkv_lock_wait_seconds_count{outcome=\"failed\"} 1")
                    .doesNotContain("reason=\"denied\"");
        }
    }

    @Test
    void everyOperationButAStreamRunsInItsSpan() {
        Principal admin = login("admin", Role.ADMIN, "");
        for (Operation<?> operation : SampleOperations.all("k")) {
            assertAllowed(admin, List.of(operation));
            assertThat(reached.getFirst().isRecording())
                    .as("%s", operation)
                    .isEqualTo(!operation.lasts() || operation instanceof LockOperation.Lock);
        }
    }

    @Test
    void aCancellationPassesEveryWrapper() {
        Principal admin = login("admin", Role.ADMIN, "");
        for (Operation<?> operation : both(SampleOperations.all("k"), SampleOperations.revealing("k"))) {
            CompletableFuture<?> running = new CompletableFuture<>();
            layer = () -> running;
            begin(admin, operation).cancel(false);
            assertThat(running).as("%s", operation).isCancelled();
        }
    }

    @Test
    void whatLastsEndsWithItsTokenAndNothingMoreBegins() throws Exception {
        Principal admin = login("admin", Role.ADMIN, "");
        List<CompletableFuture<?>> running = new ArrayList<>();
        layer = () -> {
            running.add(new CompletableFuture<>());
            return running.getLast();
        };
        var lasting = SampleOperations.all("k").stream()
                .filter(Operation::lasts)
                .map(each -> begin(admin, each))
                .toList();
        assertThat(lasting).hasSize(5).noneMatch(CompletableFuture::isDone);
        cluster.store(policy.clearTokens().build());
        assertDenied(admin, SampleOperations.all("k"), "INVALID_TOKEN");
        await("the layer gives them up", () -> running.stream().allMatch(CompletableFuture::isCancelled));
        assertThat(lasting)
                .allMatch(each ->
                        ((Result.Failed<?>) each.join()).failure().name().equals("INVALID_TOKEN"));
    }
}
