package io.dotkv.server.connection;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * A port for clients of another protocol. It has the {@link ConnectionGate} of the node's gRPC port: the connections of
 * both count against the same limits, and have the same TLS.
 */
public final class SidePort implements AutoCloseable {

    private final Channel listening;

    /** What a port speaks. */
    public interface Protocol {

        /** The handler for the decrypted bytes of a connection. */
        ChannelHandler serve(OpenConnection connection);
    }

    /**
     * @param loops has the event loops and the kind of socket
     * @throws IOException with the reason why the address cannot be taken
     */
    public SidePort(InetSocketAddress address, ServerBootstrap loops, ConnectionGate gate, Protocol protocol)
            throws IOException {
        loops.handler(gate.before(protocol)).childHandler(new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel channel) {
                // The gate has added all handlers.
            }
        });
        listening = HttpPort.bind(loops, address);
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Takes no more connections. Those that are open go on. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
    }
}
