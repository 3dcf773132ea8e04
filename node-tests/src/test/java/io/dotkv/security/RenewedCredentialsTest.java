package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.DurationConverter;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Renewable;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.types.Content;
import io.dotkv.launcher.Run;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.replication.api.AnswerSink;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.FeedOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.WatchAnswer;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.Secrets;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Calls that outlive the credentials with which they began. */
@Tag("integration")
final class RenewedCredentialsTest {
    @TempDir
    Path folder;

    private final BlockingQueue<AnswerSink<WatchAnswer>> watches = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    private TestIssuer root;
    private GuardedNode node;

    /** Sends a watch a heartbeat, and leaves the rest to the test. */
    private CompletionStage<?> serve(RequestContext context, Operation<?> operation) {
        CompletableFuture<Result<?>> result = new CompletableFuture<>();
        if (operation instanceof FeedOperation.Follow follow) {
            var _ = follow.sink().send().apply(answer(List.of(), false));
            watches.add(follow.sink());
        } else if (operation instanceof Operation.Write) {
            answers.add(() -> result.complete(
                    new Result.Done<>(new AppliedWrite(ContextToken.NONE, 0, List.of(), Optional.empty(), List.of()))));
        }
        return result;
    }

    private static WatchAnswer answer(List<WatchAnswer.Change> changes, boolean isCaughtUp) {
        return new WatchAnswer("", changes, Optional.empty(), isCaughtUp, 0, 0, 0);
    }

    private static PipelineRequest delete(long id) {
        return PipelineRequest.newBuilder()
                .setId(id)
                .setDelete(DeleteRequest.newBuilder().setKey("a/k"))
                .build();
    }

    @BeforeEach
    void start() throws Exception {
        root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        node = new GuardedNode(folder, "", this::serve);
        node.manage("user create web");
        node.manage("role grant web read-write a/");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    }

    private String newTokenFile() throws Exception {
        String token = node.manage("token create web");
        Files.writeString(folder.resolve("token"), token + "\n");
        return token;
    }

    private void revoke(String token) {
        node.manage("token revoke " + Secrets.id(Secrets.hash(token)));
    }

    private CompletableFuture<Run> watch(int exitCode, String options) throws InterruptedException {
        CompletableFuture<Run> run = CompletableFuture.supplyAsync(
                () -> node.run(exitCode, "watch --prefix a/ --once --certs ~/web" + options),
                task -> Thread.ofVirtual().start(task));
        next(watches);
        return run;
    }

    private void assertGoesOn(CompletableFuture<Run> watch) throws Exception {
        WatchAnswer.Change late = new WatchAnswer.OfKey(
                new PartitionId(0), Optional.empty(), Key.of("a/late"), 0, Content.of(List.of()), false);
        var _ = next(watches).send().apply(answer(List.of(late), true));
        assertThat(watch.get().out()).contains("a/late");
    }

    @Test
    void aWatchGoesOnWithTheRenewedToken() throws Exception {
        String first = newTokenFile();
        CompletableFuture<Run> watch = watch(0, " --token-file ~/token");
        newTokenFile();
        revoke(first);
        assertGoesOn(watch);
    }

    @Test
    void aWatchGoesOnWithTheRenewedCertificate() throws Exception {
        CompletableFuture<Run> watch = watch(0, "");
        root.issue("user/web", 4).writeTo(folder.resolve("web"), pem(root));
        node.manage("cert revoke 3");
        assertGoesOn(watch);
    }

    @Test
    void aWatchEndsIfNobodyRenewsItsToken() throws Exception {
        String only = newTokenFile();
        CompletableFuture<Run> watch = watch(6, " --token-file ~/token");
        revoke(only);
        assertThat(watch.get().err()).contains("expired or revoked");
    }

    @Test
    void aClientRetriesWithTheNewTokenAndKeepsItWhileTheFileIsEmpty() throws Exception {
        String first = newTokenFile();
        ClientOptions options = new ClientOptions();
        new CommandLine(options)
                .registerConverter(Duration.class, new DurationConverter())
                .parseArgs(
                        "--certs=" + folder.resolve("n1"),
                        "--token-file=" + folder.resolve("token"),
                        "--endpoint=127.0.0.1:" + node.port(),
                        "--timeout=60s");
        try (DotKv db = options.open().withRetry(Retry.ROUNDS)) {
            Callable<String> caller = () -> db.admin().security().whoAmI().name();
            assertThat(caller.call()).isEqualTo("user web");
            String second = newTokenFile();
            revoke(first);
            assertThat(caller.call()).isEqualTo("user web");

            Files.writeString(folder.resolve("token"), "");
            revoke(second);
            assertThatThrownBy(caller::call).hasMessageContaining("expired or revoked");
        }
    }

    @Test
    void aPipelineWithoutItsTokenAnswersWhatIsUnderWayAndEndsAlone() throws Exception {
        String token = node.manage("token create web");
        ManagedChannel channel = (ManagedChannel) node.connect("web", "");
        Metadata headers = new Metadata();
        headers.put(Authenticator.HEADER, "Bearer " + token);
        Channel withToken = ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        var pipeline = ReplicationServiceGrpc.newBlockingV2Stub(withToken)
                .withDeadlineAfter(PATIENCE)
                .pipeline();
        var idle = ReplicationServiceGrpc.newBlockingV2Stub(withToken)
                .withDeadlineAfter(PATIENCE)
                .pipeline();
        pipeline.write(delete(1));
        Runnable underWay = next(answers);

        revoke(token);
        assertThatThrownBy(idle::read).hasMessageContaining("UNAUTHENTICATED");
        // After this, a whole round of checks has passed.
        var later = FeedServiceGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(PATIENCE)
                .watch(WatchRequest.newBuilder().setPrefix("a/").build());
        later.read();
        node.manage("role revoke web read-write a/");
        assertThatThrownBy(later::read).hasMessageContaining("PERMISSION_DENIED");
        pipeline.write(delete(2));
        assertThat(channel.getState(false)).as("the connection stays").isEqualTo(ConnectivityState.READY);
        assertThat(whoAmI(channel)).isEqualTo("user web");

        underWay.run();
        assertThat(pipeline.read().getId()).isEqualTo(1);
        assertThatThrownBy(pipeline::read).hasMessageContaining("UNAUTHENTICATED");
        assertThat(answers).isEmpty();
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
    }

    @Test
    void aBundleOfBothAuthoritiesCarriesANodeAndARunningClientOverToTheNewOne() throws Exception {
        ChannelSecurity running = ChannelSecurity.following(folder.resolve("web"), Renewable.fixed(""));
        TestIssuer next = TestIssuer.root("next", 1);
        NodeCertificates own = node.security.certificates().orElseThrow();

        Files.writeString(folder.resolve("web/ca.crt"), pem(root, next));
        next.issue("node/n1", 5).writeTo(folder.resolve("n1"), pem(root, next));
        await("the node has reloaded", () -> own.serial().equals("5"));
        assertThat(whoAmI(node.connect(running))).isEqualTo("user web");

        next.issue("user/web", 6).writeTo(folder.resolve("web"), pem(next));
        next.issue("node/n1", 7).writeTo(folder.resolve("n1"), pem(next));
        await("the node has reloaded", () -> own.serial().equals("7"));
        assertThat(whoAmI(node.connect(running))).isEqualTo("user web");
    }
}
