package io.dotkv.demo;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import io.dotkv.client.call.Endpoint;
import io.dotkv.proto.demo.v1.DemoServiceGrpc;
import io.dotkv.proto.demo.v1.GetDemoRequest;
import io.dotkv.proto.demo.v1.GetDemoResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A call from the demo through a node, back to the demo. A node that has answered it has read the {@link DemoLink}
 * again, and has passed on the earlier answers of the demo.
 */
final class RoundTrip {
    private static final long ANSWER_SECONDS = 5;

    private RoundTrip() {}

    /** Returns when each node has answered or failed, or after a few seconds. */
    static void through(List<Endpoint> nodes) {
        List<ManagedChannel> channels = nodes.stream()
                .map(node -> NettyChannelBuilder.forAddress(node.host(), node.port())
                        .usePlaintext()
                        .proxyDetector(_ -> null)
                        .build())
                .toList();
        var _ = Futures.getUnchecked(
                Futures.successfulAsList(channels.stream().map(RoundTrip::call).toList()));
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private static ListenableFuture<GetDemoResponse> call(ManagedChannel node) {
        return DemoServiceGrpc.newFutureStub(node)
                .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                .getDemo(GetDemoRequest.getDefaultInstance());
    }
}
