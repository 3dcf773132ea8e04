package io.dotkv.server;

import io.dotkv.net.HostPort;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.net.ConnectException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The peers that this process must not reach, as in a network partition. Its sockets to them are closed, and new ones
 * are refused. Peers can also be made to seem far away. An open socket without a delay has no handler of this class, so
 * its traffic costs nothing.
 *
 * <p>Threading: any thread.
 */
public final class PeerCuts {
    /** A context closes its socket below gRPC, which would let the running streams go on. */
    private final Map<ChannelHandlerContext, HostPort> open = new ConcurrentHashMap<>();

    private volatile Predicate<HostPort> isCut = _ -> false;

    private volatile Function<HostPort, Duration> roundTrips = _ -> Duration.ZERO;

    PeerCuts() {}

    /** Adds a time to each round trip over the sockets that are opened from now on. Zero adds nothing. */
    public void delay(Function<HostPort, Duration> byPeer) {
        roundTrips = byPeer;
    }

    /** Cuts these peers off, and no others. Nothing that is written afterwards reaches them. */
    public void set(Predicate<HostPort> peers) {
        isCut = peers;
        open.forEach((socket, peer) -> {
            if (peers.test(peer)) {
                var _ = socket.close();
            }
        });
    }

    /** Makes sockets to one peer that obey the cuts. */
    ChannelFactory<Channel> sockets(HostPort peer, ChannelFactory<Channel> plain) {
        return () -> {
            Channel socket = plain.newChannel();
            socket.pipeline().addFirst(new CheckedConnect(peer));
            return socket;
        };
    }

    private final class CheckedConnect extends ChannelOutboundHandlerAdapter {
        private final HostPort peer;

        CheckedConnect(HostPort peer) {
            this.peer = peer;
        }

        @Override
        public void connect(
                ChannelHandlerContext context, SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            // Listed before the check, so that a cut at the same moment finds it.
            open.put(context, peer);
            var _ = context.channel().closeFuture().addListener(_ -> open.remove(context));
            if (isCut.test(peer)) {
                var _ = promise.setFailure(new ConnectException("this node is cut off from " + peer));
                var _ = context.close();
            } else {
                Duration roundTrip = roundTrips.apply(peer);
                if (roundTrip.isPositive()) {
                    context.pipeline().addAfter(context.name(), null, new SocketDelay(roundTrip));
                }
                var _ = context.connect(remote, local, promise);
                context.pipeline().remove(this);
            }
        }
    }
}
