package io.dotkv.client.internal;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** Netty's native transport if the program has it, and otherwise that of the JDK. */
record Sockets(IoHandlerFactory handlers, Class<? extends SocketChannel> type) {
    static Sockets best() {
        try {
            if (Epoll.isAvailable()) {
                return new Sockets(EpollIoHandler.newFactory(), EpollSocketChannel.class);
            }
        } catch (NoClassDefFoundError absent) {
            // The library is optional.
        }
        return new Sockets(NioIoHandler.newFactory(), NioSocketChannel.class);
    }
}
