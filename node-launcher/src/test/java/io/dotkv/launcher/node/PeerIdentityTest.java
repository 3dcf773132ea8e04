package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.gossip.v1.ListPeersRequest;
import io.dotkv.proto.gossip.v1.ListPeersResponse;
import io.dotkv.proto.storage.v1.ApplyRequest;
import io.dotkv.proto.storage.v1.ApplyResponse;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.wire.identity.AddressedChannel;
import io.dotkv.wire.identity.Identification;
import io.dotkv.wire.identity.IdentityCheck;
import io.dotkv.wire.identity.Mismatches;
import io.dotkv.wire.identity.Mismatches.Mismatch;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls between processes over real connections, to nodes that check whom a call is for and to nodes that do not. */
@Tag("integration")
class PeerIdentityTest {
    private static final NodeIdentity N1 = new NodeIdentity("ours", "n1");
    private static final NodeIdentity N2 = new NodeIdentity("ours", "n2");
    private static final NodeIdentity STRANGER = new NodeIdentity("theirs", "n1");

    private final Mismatches mismatches = new Mismatches(new SystemClock());
    private final List<Runnable> ends = new ArrayList<>();

    @AfterEach
    void end() {
        ends.forEach(Runnable::run);
    }

    static Stream<Arguments> others() {
        return Stream.of(true, false)
                .flatMap(checks -> Stream.of(Arguments.of(N2, checks), Arguments.of(STRANGER, checks)));
    }

    @ParameterizedTest
    @MethodSource("others")
    void whoeverTakesTheAddressOfAMemberGetsNoCallUntilTheMemberIsBack(NodeIdentity other, boolean checks)
            throws Exception {
        Listening member = new Listening(N1, checks, 0);
        ManagedChannel channel = channel(N1, member.port, Identifications.STORAGE);
        apply(channel);
        member.stop();

        Listening successor = new Listening(other, checks, member.port);
        for (int call = 0; call < 3; call++) {
            assertThat(failureOf(channel)).isEqualTo("at address is " + other + ", not " + N1);
        }
        assertThat(successor.calls).hasValue(0);
        assertThat(mismatches.current()).containsExactly(new Mismatch("address", N1, other));
        successor.stop();

        Listening back = new Listening(N1, checks, member.port);
        assertThat(failureOf(channel)).isEmpty();
        assertThat(back.calls).hasValue(1);
        assertThat(mismatches.current()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("others")
    void gossipGoesToNoOtherNode(NodeIdentity other, boolean checks) throws Exception {
        Listening process = new Listening(other, checks, 0);

        assertThatThrownBy(() -> gossip(channel(N1, process.port, Identifications.GOSSIP)))
                .hasMessageContaining("is " + other + ", not " + N1);
        assertThat(process.calls).hasValue(0);

        gossip(channel(other, process.port, Identifications.GOSSIP));
        assertThat(process.calls).hasValue(1);
    }

    @Test
    void aConnectionIsAskedOnce() throws Exception {
        Listening member = new Listening(N1, false, 0);
        Channel channel = channel(N1, member.port, Identifications.STORAGE);

        for (int call = 0; call < 10; call++) {
            apply(channel);
        }

        assertThat(member.calls).hasValue(10);
        assertThat(member.descriptions).hasValue(1);
    }

    @Test
    void aNodeThatChecksTellsWhoItIsWithoutAskingItsStorage() throws Exception {
        Listening member = new Listening(N1, true, 0);

        apply(channel(N1, member.port, Identifications.STORAGE));

        assertThat(member.descriptions).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStorageWithoutAnAssignmentIsCalledByItsOwnNodeOnly(boolean checks) throws Exception {
        Listening storage = new Listening(NodeIdentity.UNKNOWN, checks, 0);
        ManagedChannel ofPeer = channel(N1, storage.port, Identifications.STORAGE);

        assertThat(failureOf(ofPeer)).contains("does not work for " + N1 + " yet");
        assertThat(storage.calls).hasValue(0);
        assertThat(mismatches.current()).isEmpty();

        apply(channel(N1, storage.port, Identifications.STORAGE.takingUnknown()));
        storage.identity = N1;
        assertThat(failureOf(ofPeer)).isEmpty();
        assertThat(storage.calls).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1"})
    void aNodeThatDoesNotKnowItsClusterCallsNoStorage(String name) throws Exception {
        Listening stranger = new Listening(STRANGER, true, 0);
        Channel own = channel(new NodeIdentity("", name), stranger.port, Identifications.STORAGE.takingUnknown());

        assertThatThrownBy(() -> apply(own)).hasMessage("UNAVAILABLE: this node does not know its cluster yet");
        assertThat(stranger.calls).hasValue(0);
    }

    @Test
    void aStreamEndsWhenItsStorageTurnsOutToBeThatOfAnotherNode() throws Exception {
        Listening storage = new Listening(NodeIdentity.UNKNOWN, true, 0);
        var stream = StorageServiceGrpc.newBlockingV2Stub(
                        channel(N1, storage.port, Identifications.STORAGE.takingUnknown()))
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .exchange();
        stream.write(ExchangeRequest.getDefaultInstance());
        assertThat(stream.read()).isNotNull();

        storage.identity = N2;
        stream.write(ExchangeRequest.getDefaultInstance());

        assertThatThrownBy(stream::read).isInstanceOf(StatusException.class).hasMessageContaining("is " + N2);
        assertThat(storage.calls).hasValue(1);
    }

    @Test
    void aNodeThatWaitsForAnotherClusterIsNotTakenForAnyMember() throws Exception {
        Listening waiting = new Listening(new NodeIdentity("", "n7"), false, 0);
        Channel anyMember = channel(N1.withNode(""), waiting.port, Identifications.CLUSTER);

        assertThatThrownBy(() -> apply(anyMember)).hasMessageContaining("does not work for a node of cluster ours");
        waiting.identity = N2;
        apply(anyMember);

        assertThat(waiting.calls).hasValue(1);
    }

    @Test
    void theCalledNodeRefusesByItselfAndSaysWhoItIs() throws Exception {
        Listening process = new Listening(N2, true, 0);

        assertThat(failureOf(channel(N1, process.port, Identification.BY_HEADERS)))
                .isEqualTo("at address is " + N2 + ", not " + N1);
        assertThat(process.calls).hasValue(0);
        assertThat(mismatches.current()).containsExactly(new Mismatch("address", N1, N2));
    }

    @Test
    void toolsNeedNameNobodyButAMalformedNameIsRefused() throws Exception {
        Listening process = new Listening(N1, true, 0);
        Channel plain = plain(process.port);
        apply(plain);

        for (String malformed : List.of("n1", "%zz/n1")) {
            Metadata headers = new Metadata();
            headers.put(Metadata.Key.of("dotkv-to", Metadata.ASCII_STRING_MARSHALLER), malformed);
            assertThatThrownBy(() -> StorageServiceGrpc.newBlockingStub(plain)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                            .apply(ApplyRequest.getDefaultInstance()))
                    .hasMessageStartingWith("INVALID_ARGUMENT");
        }
        assertThat(process.calls).hasValue(1);
    }

    private ManagedChannel plain(int port) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(loopback(port))
                .usePlaintext()
                .directExecutor()
                .disableRetry()
                .build();
        ends.add(channel::shutdownNow);
        return channel;
    }

    private ManagedChannel channel(NodeIdentity meant, int port, Identification identification) {
        return new AddressedChannel(plain(port), "address", () -> meant, identification, mismatches);
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static void apply(Channel channel) {
        var _ = StorageServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .apply(ApplyRequest.getDefaultInstance());
    }

    private static void gossip(Channel channel) {
        var _ = GossipServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .exchange(io.dotkv.proto.gossip.v1.ExchangeRequest.getDefaultInstance());
    }

    /** Why a call is refused, or nothing. Calls that meet the end of an old connection are made again. */
    private static String failureOf(ManagedChannel channel) {
        for (int attempt = 1; ; attempt++) {
            try {
                apply(channel);
                return "";
            } catch (StatusRuntimeException e) {
                assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                String why = String.valueOf(e.getStatus().getDescription());
                if (why.contains(N1.toString()) || attempt == 100) {
                    return why;
                }
            }
        }
    }

    /** The three layers that peers call, as far as they tell who they are and count other calls. */
    private final class Listening {
        final AtomicInteger calls = new AtomicInteger();
        final AtomicInteger descriptions = new AtomicInteger();
        final int port;
        volatile NodeIdentity identity;
        private final Server server;

        Listening(NodeIdentity first, boolean checks, int at) throws IOException {
            identity = first;
            NettyServerBuilder builder = NettyServerBuilder.forAddress(loopback(at));
            for (BindableService layer : List.of(new Storage(), new Gossip(), new Cluster())) {
                builder.addService(
                        checks
                                ? ServerInterceptors.intercept(layer, new IdentityCheck(() -> identity))
                                : layer.bindService());
            }
            server = builder.build().start();
            port = server.getPort();
            ends.add(server::shutdownNow);
        }

        void stop() throws InterruptedException {
            assertThat(server.shutdownNow().awaitTermination(60, TimeUnit.SECONDS))
                    .isTrue();
        }

        private static <R> void answer(StreamObserver<R> out, R response) {
            out.onNext(response);
            out.onCompleted();
        }

        private final class Storage extends StorageServiceGrpc.StorageServiceImplBase {
            @Override
            public void describe(DescribeRequest request, StreamObserver<DescribeResponse> out) {
                descriptions.incrementAndGet();
                answer(
                        out,
                        DescribeResponse.newBuilder()
                                .setClusterId(identity.clusterId())
                                .setNode(identity.node())
                                .build());
            }

            @Override
            public void apply(ApplyRequest request, StreamObserver<ApplyResponse> out) {
                calls.incrementAndGet();
                answer(out, ApplyResponse.getDefaultInstance());
            }

            @Override
            public StreamObserver<ExchangeRequest> exchange(StreamObserver<ExchangeResponse> out) {
                return new StreamObserver<>() {
                    @Override
                    public void onNext(ExchangeRequest request) {
                        calls.incrementAndGet();
                        out.onNext(ExchangeResponse.newBuilder()
                                .setFormat(Feature.CURRENT_FORMAT)
                                .build());
                    }

                    @Override
                    public void onError(Throwable failure) {}

                    @Override
                    public void onCompleted() {
                        out.onCompleted();
                    }
                };
            }
        }

        private final class Gossip extends GossipServiceGrpc.GossipServiceImplBase {
            @Override
            public void listPeers(ListPeersRequest request, StreamObserver<ListPeersResponse> out) {
                answer(out, ListPeersResponse.getDefaultInstance());
            }

            @Override
            public void exchange(
                    io.dotkv.proto.gossip.v1.ExchangeRequest request,
                    StreamObserver<io.dotkv.proto.gossip.v1.ExchangeResponse> out) {
                calls.incrementAndGet();
                answer(out, io.dotkv.proto.gossip.v1.ExchangeResponse.getDefaultInstance());
            }
        }

        private final class Cluster extends ClusterServiceGrpc.ClusterServiceImplBase {
            @Override
            public void getCluster(GetClusterRequest request, StreamObserver<GetClusterResponse> out) {
                answer(
                        out,
                        GetClusterResponse.newBuilder()
                                .setClusterId(identity.clusterId())
                                .setAnsweredBy(identity.node())
                                .build());
            }
        }
    }
}
