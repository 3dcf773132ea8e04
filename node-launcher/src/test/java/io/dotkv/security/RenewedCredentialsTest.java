package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.option.ClientOptions;
import io.dotkv.client.Client;
import io.dotkv.client.Credentials;
import io.dotkv.client.Renewable;
import io.dotkv.launcher.Run;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.Secrets;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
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

    private final BlockingQueue<StreamObserver<WatchResponse>> watches = new LinkedBlockingQueue<>();
    private final BlockingQueue<Runnable> answers = new LinkedBlockingQueue<>();
    private TestIssuer root;
    private GuardedNode node;

    /** Sends a heartbeat, and leaves the rest to the test. */
    private final class Feeds extends FeedServiceGrpc.FeedServiceImplBase {
        @Override
        public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
            out.onNext(WatchResponse.getDefaultInstance());
            watches.add(out);
        }
    }

    /** Answers an operation when the test says so. */
    private final class Pipelines extends ReplicationServiceGrpc.ReplicationServiceImplBase {
        @Override
        public StreamObserver<PipelineRequest> pipeline(StreamObserver<PipelineResponse> out) {
            return new StreamObserver<>() {
                @Override
                public void onNext(PipelineRequest request) {
                    answers.add(() -> out.onNext(
                            PipelineResponse.newBuilder().setId(request.getId()).build()));
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    @BeforeEach
    void start() throws Exception {
        root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        root.issue("user/web", 3).writeTo(folder.resolve("web"), pem(root));
        node = new GuardedNode(folder, "", new Feeds(), new Pipelines());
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
        next(watches)
                .onNext(WatchResponse.newBuilder()
                        .addChanges(Change.newBuilder().setKey("a/late"))
                        .setCaughtUp(true)
                        .build());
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
        ClientOptions options = CommandLine.populateCommand(
                new ClientOptions(),
                "--certs=" + folder.resolve("n1"),
                "--token-file=" + folder.resolve("token"),
                "--endpoint=127.0.0.1:" + node.port(),
                "--timeout=60s");
        try (Client client = options.open()) {
            Callable<String> caller =
                    () -> client.repeat(SecurityServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                            .getCaller();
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
        pipeline.write(PipelineRequest.newBuilder().setId(1).build());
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
        pipeline.write(PipelineRequest.newBuilder().setId(2).build());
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
        Credentials running = Credentials.following(folder.resolve("web"), Renewable.fixed(""));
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
