package io.dotkv.gossip.grpc;

import io.dotkv.gossip.api.GossipExchange;
import io.dotkv.gossip.api.GossipExchangeAnswer;
import io.dotkv.gossip.api.GossipTransport;
import io.dotkv.gossip.api.Peer;
import io.dotkv.proto.gossip.v1.ExchangeResponse;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc;
import io.dotkv.proto.gossip.v1.GossipServiceGrpc.GossipServiceStub;
import io.dotkv.wire.ConnectBackoff;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends exchanges to peers over gRPC. Any thread. */
public final class GrpcGossipTransport implements GossipTransport {
    private final Function<Peer, Channel> channels;

    /** @param channels gives the channel to a peer; the launcher owns and closes it */
    public GrpcGossipTransport(Function<Peer, Channel> channels) {
        this.channels = channels;
    }

    @Override
    public CompletionStage<GossipExchangeAnswer> exchange(Peer peer, GossipExchange exchange, long timeoutNanos) {
        Channel channel = channels.apply(peer);
        ConnectBackoff.reset(channel);
        UnaryReply<ExchangeResponse, GossipExchangeAnswer> reply = new UnaryReply<>(GossipCodec::decode, failure -> {
            throw GossipStatus.failure(failure);
        });
        return reply.send(
                GossipServiceGrpc.newStub(channel),
                timeoutNanos,
                GossipServiceStub::exchange,
                GossipCodec.encode(exchange));
    }
}
