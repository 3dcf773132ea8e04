package io.dotkv.replication.grpc;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.replication.v1.PullNowRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.replication.api.PullPrompt;
import io.grpc.Channel;
import io.grpc.Context;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Prompts other members to pull, over gRPC. Any thread. */
public final class GrpcPullPrompt implements PullPrompt {
    private static final long TIMEOUT_SECONDS = 2;

    private final BiFunction<NodeId, String, Channel> channels;

    /** @param channels gives the channel to a member at an address */
    public GrpcPullPrompt(BiFunction<NodeId, String, Channel> channels) {
        this.channels = channels;
    }

    @Override
    public void prompt(Member member, boolean isFar) {
        member.addresses().replication().ifPresent(address -> prompt(channels.apply(member.node(), address), isFar));
    }

    private void prompt(Channel channel, boolean isFar) {
        // Outside of any call: what a handler calls would be cancelled when the handler has answered.
        Context.ROOT.run(() -> {
            var _ = ReplicationServiceGrpc.newFutureStub(channel)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .pullNow(PullNowRequest.newBuilder().setFar(isFar).build());
        });
    }
}
