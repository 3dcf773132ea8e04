package io.dotkv.gossip.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.gossip.api.Gossip;
import io.dotkv.gossip.api.GossipFullException;
import io.dotkv.gossip.api.GossipPorts;
import io.dotkv.gossip.api.GossipSettings;
import io.dotkv.gossip.api.Peer;
import io.dotkv.gossip.api.rumour.RumourSettings;
import io.dotkv.gossip.local.LocalGossip;
import io.dotkv.gossip.local.MemoryGenerationStore;
import io.dotkv.gossip.system.FileGenerationStore;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.system.ThreadScheduler;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.gossip.v1.DigestEntry;
import io.dotkv.proto.gossip.v1.ExchangeRequest;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc.GossipServiceBlockingStub;
import io.dotkv.proto.gossip.v1.PublishRequest;
import io.dotkv.proto.gossip.v1.RangeHashes;
import io.dotkv.proto.gossip.v1.Rumour;
import io.dotkv.proto.gossip.v1.SetPeersRequest;
import io.dotkv.proto.gossip.v1.SubjectRange;
import io.dotkv.proto.gossip.v1.SubscribeRequest;
import io.dotkv.proto.gossip.v1.Version;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layer, its service and its remote form together, over gRPC within the process. */
@Tag("integration")
class GossipOverGrpcTest {
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, Server> servers = new ConcurrentHashMap<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final ThreadScheduler scheduler = new ThreadScheduler("gossip", (thread, failure) -> failures.add(failure));

    @AfterEach
    void close() {
        servers.values().forEach(Server::shutdownNow);
        channels.values().forEach(ManagedChannel::shutdownNow);
        scheduler.close();
        assertThat(failures).isEmpty();
    }

    private Channel channel(String name) {
        return channels.computeIfAbsent(
                name, to -> InProcessChannelBuilder.forName(to).build());
    }

    private LocalGossip start(GossipSettings settings) throws IOException {
        LocalGossip gossip = new LocalGossip(
                settings,
                new GossipPorts(
                        new GrpcGossipTransport(peer -> channel(peer.address())),
                        new MemoryGenerationStore(),
                        new SystemClock(),
                        scheduler,
                        new SeededRandom(settings.self().hashCode())));
        serve(settings.self(), gossip);
        gossip.start();
        return gossip;
    }

    private void serve(String name, LocalGossip gossip) throws IOException {
        servers.put(
                name,
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .addService(new GossipGrpcService(gossip))
                        .build()
                        .start());
    }

    private Gossip remote(String name) {
        return new RemoteGossip(channel(name), scheduler, new SeededRandom(1));
    }

    private static <T> T done(CompletionStage<T> answer) throws Exception {
        return answer.toCompletableFuture().get(5, TimeUnit.SECONDS);
    }

    private GossipServiceBlockingStub stub(String name) {
        return GossipServiceGrpc.newBlockingStub(channel(name)).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @Test
    void whatIsPublishedRemotelyAtOneNodeIsHeardRemotelyAtAnother() throws Exception {
        start(GossipSettings.defaults("one"));
        start(GossipSettings.defaults("two"));
        done(remote("one").setPeers(NodeIdentity.UNKNOWN, List.of(new Peer("two", "two"))));
        assertThat(done(remote("one").peers())).containsExactly(new Peer("two", "two"));
        List<io.dotkv.gossip.api.rumour.Rumour> heard = new CopyOnWriteArrayList<>();
        try (Subscription subscription = remote("two").subscribe("topic", heard::add)) {
            io.dotkv.gossip.api.rumour.Version version =
                    done(remote("one").publish("topic", "subject", Bytes.utf8("news")));
            Until.isTrue("heard", () -> heard.size() == 1);
            assertThat(subscription).isNotNull();
            assertThat(heard.getFirst())
                    .isEqualTo(new io.dotkv.gossip.api.rumour.Rumour(
                            "topic", "subject", Bytes.utf8("news"), version, io.dotkv.gossip.api.rumour.Rumour.NEVER));
        }
    }

    @Test
    void aLifetimeTravelsAndOneOutOfBoundsIsRefused() throws Exception {
        start(GossipSettings.defaults("one"));
        List<io.dotkv.gossip.api.rumour.Rumour> heard = new CopyOnWriteArrayList<>();
        try (Subscription subscription = remote("one").subscribe("topic", heard::add)) {
            assertThat(subscription).isNotNull();
            long before = System.currentTimeMillis();
            done(remote("one").publish("topic", "s", Bytes.EMPTY, Duration.ofHours(1)));
            Until.isTrue("heard", () -> heard.size() == 1);
            assertThat(heard.getFirst().lapsesAtMillis() - before).isBetween(3_600_000L, 3_660_000L);
        }
        for (Duration outOfBounds : List.of(Duration.ofNanos(1), Duration.ofDays(8), Duration.ofDays(100))) {
            assertThatThrownBy(() -> done(remote("one").publish("topic", "s", Bytes.EMPTY, outOfBounds)))
                    .hasCauseInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("a lifetime is");
        }
    }

    @Test
    void aSubscriptionOutlivesTheConnectionAndNeverGoesBack() throws Exception {
        LocalGossip gossip = start(GossipSettings.defaults("one"));
        List<String> heard = new CopyOnWriteArrayList<>();
        try (Subscription subscription = remote("one")
                .subscribe("topic", rumour -> heard.add(rumour.payload().toString()))) {
            assertThat(subscription).isNotNull();
            done(gossip.publish("topic", "s", Bytes.wrap(new byte[] {1})));
            Until.isTrue("the first is heard", () -> heard.size() == 1);
            Objects.requireNonNull(servers.get("one")).shutdownNow().awaitTermination();
            serve("one", gossip);
            done(gossip.publish("topic", "s", Bytes.wrap(new byte[] {2})));
            Until.isTrue("the second is heard", () -> heard.size() == 2);
            assertThat(heard).containsExactly("01", "02");
        }
    }

    @Test
    void refusalsArriveAsTheFailuresOfTheLayer() throws Exception {
        start(new GossipSettings(
                "full",
                1,
                new GossipSettings.Timing(1 << 20, 1 << 20, 1 << 20),
                new RumourSettings(1, 1, 1 << 20, 10, 1 << 20)));
        done(remote("full").publish("t", "a", Bytes.EMPTY));
        assertThatThrownBy(() -> done(remote("full").publish("t", "b", Bytes.EMPTY)))
                .hasCauseInstanceOf(GossipFullException.class);
        assertThatThrownBy(() -> done(remote("full").publish("", "b", Bytes.EMPTY)))
                .hasCauseInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a topic has 1 to 128 characters");
        assertThatThrownBy(() -> done(remote("nobody").peers())).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void malformedRequestsGetInvalidArgument() throws Exception {
        start(GossipSettings.defaults("solid"));
        GossipServiceBlockingStub solid = stub("solid");
        PublishRequest about =
                PublishRequest.newBuilder().setTopic("t").setSubject("s").build();
        refused(
                "a subject",
                () -> solid.publish(about.toBuilder().clearSubject().build()));
        ByteString tooLarge = ByteString.copyFrom(new byte[70_000]);
        refused(
                "a payload",
                () -> solid.publish(about.toBuilder().setPayload(tooLarge).build()));
        refused(
                "a lifetime is 1 to 604800 seconds",
                () -> solid.publish(about.toBuilder().setLifetimeMillis(-1).build()));
        refused(
                "a topic",
                () -> solid.subscribe(SubscribeRequest.getDefaultInstance()).forEachRemaining(heard -> {}));
        var nameless = io.dotkv.proto.gossip.v1.Peer.getDefaultInstance();
        refused(
                "the name of a node",
                () -> solid.setPeers(
                        SetPeersRequest.newBuilder().addPeers(nameless).build()));
        refused("the name of a node", () -> solid.exchange(ExchangeRequest.getDefaultInstance()));
        ExchangeRequest.Builder exchange = ExchangeRequest.newBuilder().setSender("x");
        Rumour good = Rumour.newBuilder().setTopic("t").setSubject("s").build();
        Version negative =
                Version.newBuilder().setPublisher("x").setGeneration(-1).build();
        refused("the name of a node", exchange.clone().addRumours(good));
        refused(
                "generation and sequence",
                exchange.clone().addRumours(good.toBuilder().setVersion(negative)));
        SubjectRange all = SubjectRange.getDefaultInstance();
        refused("do not overlap", exchange.clone().addDigestRanges(all).addDigestRanges(all));
        RangeHashes hashes = RangeHashes.newBuilder()
                .setRange(SubjectRange.newBuilder().setDepth(16))
                .addHashes(1)
                .build();
        refused("0 to 15 hexadecimal digits", exchange.clone().addHashes(hashes));
        refused(
                "has one hash, or one for each of its sixteen parts",
                exchange.clone().addHashes(RangeHashes.getDefaultInstance()));
        List<DigestEntry> many = Collections.nCopies(4_097, DigestEntry.getDefaultInstance());
        refused(
                "at most 4096 digest entries",
                exchange.clone().setHasDigest(true).addAllDigest(many));
    }

    private void refused(String why, ExchangeRequest.Builder exchange) {
        refused(why, () -> stub("solid").exchange(exchange.build()));
    }

    private static void refused(String why, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT))
                .hasMessageContaining(why);
    }

    @Test
    void theGenerationIsKeptInAFile(@TempDir Path folder) throws IOException {
        assertThat(new FileGenerationStore(folder).last()).isZero();
        new FileGenerationStore(folder).save(77);
        assertThat(new FileGenerationStore(folder).last()).isEqualTo(77);
    }
}
