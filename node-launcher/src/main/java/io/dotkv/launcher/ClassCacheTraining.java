package io.dotkv.launcher;

import io.dotkv.cli.format.Console;
import io.dotkv.client.Channels;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The run from which Java learns the classes for its cache: one command, against a server of its own that offers
 * nothing. {@code dotkv --make-class-cache} starts it.
 */
public final class ClassCacheTraining {
    private ClassCacheTraining() {}

    public static void main(String[] arguments) throws IOException {
        OneLog.install();
        try (Channels channels = new Channels()) {
            InetSocketAddress anyPort = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
            Server server = channels.serve(NettyServerBuilder.forAddress(anyPort))
                    .build()
                    .start();
            var _ = Dotkv.run(Console.ofProcess(), "get", "key", "--endpoint=127.0.0.1:" + server.getPort());
            server.shutdownNow();
        }
        System.exit(0);
    }
}
