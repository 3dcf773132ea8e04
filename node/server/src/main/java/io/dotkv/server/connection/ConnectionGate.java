package io.dotkv.server.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Accepts or refuses each new connection before the server handles it. The first handler of its channel. */
@Sharable
public final class ConnectionGate extends ChannelInboundHandlerAdapter {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final AnonymousBudget budget = new AnonymousBudget(System::nanoTime);
    private final LongAdder rejected = new LongAdder();
    private final AnonymousMemory memory;
    private final Optional<Supplier<SslContext>> tls;
    private final Connections connections;
    private final TurnedAway turnedAway;
    private final HttpHandlers http;

    /**
     * A gate to a port.
     *
     * @param turnedAway counts those that are refused
     * @param http answers requests that are not gRPC
     * @param tls the newest certificates, if the node has any
     * @param anonymousBytes of the buffers of all connections that have not authenticated
     */
    public ConnectionGate(
            Connections connections,
            TurnedAway turnedAway,
            HttpHandlers http,
            Optional<Supplier<SslContext>> tls,
            long anonymousBytes) {
        this.memory = new AnonymousMemory(anonymousBytes);
        this.tls = tls;
        this.connections = connections;
        this.turnedAway = turnedAway;
        this.http = http;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        admit(context, (Channel) accepted, connection -> new FirstBytes(connection, tls, http, turnedAway));
    }

    /** How many connections are open, on all ports. */
    public int open() {
        return connections.count();
    }

    /** How many connections were over a limit, on all ports. */
    public long rejected() {
        return rejected.sum();
    }

    /** The same gate, with the same counts, before a port of another protocol. */
    ChannelHandler before(SidePort.Protocol protocol) {
        SidePort.Protocol secured =
                tls.isEmpty() ? protocol : connection -> new TlsOrPlain(connection, tls.get(), turnedAway, protocol);
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                admit(context, (Channel) accepted, secured);
            }
        };
    }

    private void admit(ChannelHandlerContext context, Channel channel, SidePort.Protocol protocol) {
        Optional<OpenConnection> taken = isFlooding(channel) ? Optional.empty() : connections.take(channel);
        if (taken.isEmpty()) {
            rejected.increment();
            turnedAway.count(TurnedAway.Reason.TOO_MANY, channel.remoteAddress());
            channel.unsafe().closeForcibly();
            return;
        }
        OpenConnection connection = taken.get();
        TcpKeepAlive.enable(channel);
        channel.pipeline().addLast(connection, connections.onNoMemory());
        if (tls.isPresent()) {
            channel.pipeline().addLast(new AnonymousThrottle(budget, memory, connection));
        } else {
            connection.trust();
        }
        channel.pipeline().addLast(protocol.serve(connection));
        context.fireChannelRead(channel);
    }

    private boolean isFlooding(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress from
                && budget.charge(from.getAddress(), 0) > MAX_WAIT_NANOS;
    }
}
