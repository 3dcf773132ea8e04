package io.dotkv.server.connection;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A port that speaks HTTP/1 alone, beside that of the node. Nobody authenticates here, and handshakes take the time of
 * the event loops, so with TLS all its connections are throttled as those of strangers. A connection has one request
 * and a limited lifetime, which includes the response. When there are too many, the oldest is closed, so slow clients
 * cannot keep others out.
 */
public final class HttpPort implements AutoCloseable {
    public static final int MAX_CONNECTIONS = 16;
    public static final Duration LIFETIME = Duration.ofSeconds(10);

    private static final long BUFFER_BYTES = MAX_CONNECTIONS * (128L << 10);

    private final AnonymousBudget budget = new AnonymousBudget(System::nanoTime);
    private final AnonymousMemory memory = new AnonymousMemory(BUFFER_BYTES);
    private final SequencedSet<OpenConnection> open = new LinkedHashSet<>();
    private final Channel listening;

    /**
     * @param loops has the event loops and the kind of socket
     * @param tls the newest certificates, if the node has any
     * @throws IOException with the reason why the address cannot be taken
     */
    public HttpPort(
            InetSocketAddress address,
            ServerBootstrap loops,
            Optional<Supplier<SslContext>> tls,
            HttpHandlers http,
            Duration lifetime)
            throws IOException {
        loops.childHandler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                OpenConnection connection = new OpenConnection(channel, System::nanoTime);
                tls.ifPresent(newest -> channel.pipeline()
                        .addLast(new AnonymousThrottle(budget, memory, connection))
                        .addLast(newest.get().newHandler(channel.alloc())));
                http.http1(connection, true).forEach(channel.pipeline()::addLast);
                add(connection).ifPresent(OpenConnection::abort);
                var end = channel.eventLoop().schedule(connection::abort, lifetime.toMillis(), TimeUnit.MILLISECONDS);
                var _ = channel.closeFuture().addListener(_ -> {
                    remove(connection);
                    end.cancel(false);
                });
            }
        });
        listening = bind(loops, address);
    }

    /** Returns the one that has to make room. */
    private synchronized Optional<OpenConnection> add(OpenConnection connection) {
        open.add(connection);
        return open.size() > MAX_CONNECTIONS ? Optional.of(open.removeFirst()) : Optional.empty();
    }

    private synchronized void remove(OpenConnection connection) {
        open.remove(connection);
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
