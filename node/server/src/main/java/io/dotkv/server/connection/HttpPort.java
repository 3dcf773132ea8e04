package io.dotkv.server.connection;

import io.dotkv.server.http.HttpResponder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A port that speaks HTTP/1 alone, beside that of the node. Nobody authenticates here, and handshakes take the time of
 * the event loops, so with TLS all its connections are throttled as those of strangers.
 */
public final class HttpPort implements AutoCloseable {
    private static final long BUFFER_BYTES = HttpResponder.MAX_CONNECTIONS * (128L << 10);

    private final AnonymousBudget budget = new AnonymousBudget(System::nanoTime);
    private final AnonymousMemory memory = new AnonymousMemory(BUFFER_BYTES);
    private final Channel listening;

    /**
     * @param loops has the event loops and the kind of socket
     * @param tls the newest certificates, if the node has any
     * @throws IOException with the reason why the address cannot be taken
     */
    public HttpPort(
            InetSocketAddress address, ServerBootstrap loops, Optional<Supplier<SslContext>> tls, HttpResponder http)
            throws IOException {
        loops.childHandler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                OpenConnection connection = new OpenConnection(channel, System::nanoTime);
                tls.ifPresent(newest -> channel.pipeline()
                        .addLast(new AnonymousThrottle(budget, memory, connection))
                        .addLast(newest.get().newHandler(channel.alloc())));
                http.admit(channel, connection::abort, () -> {}).forEach(channel.pipeline()::addLast);
            }
        });
        listening = bind(loops, address);
    }

    static Channel bind(ServerBootstrap loops, InetSocketAddress address) throws IOException {
        ChannelFuture bound = loops.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            String reason = Objects.requireNonNullElse(bound.cause().getMessage(), "the host name cannot be resolved");
            // Epoll names the system call before the reason.
            throw new IOException(reason.replaceFirst("^bind.*?: ", ""));
        }
        return bound.channel();
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @Override
    public void close() {
        var _ = listening.close();
    }
}
