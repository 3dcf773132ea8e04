package io.dotkv.cli.api;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.Retry;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Makes the clients of commands. */
public final class Connection {
    /** Held, because a logger that nobody holds forgets its level. */
    private static final List<Logger> TRANSPORT = List.of(Logger.getLogger("io.grpc"), Logger.getLogger("io.netty"));

    private Connection() {}

    /** Loads the classes of the transport on a thread of its own. */
    public static Thread warmUp() {
        return Thread.ofPlatform().daemon().name("dotkv-warm-up").start(() -> {
            quietLogs();
            DotKv.warmUp();
        });
    }

    /** What the transport warns of, such as an unknown name, is said in a sentence where the call fails. */
    private static void quietLogs() {
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        TRANSPORT.forEach(logger -> logger.setLevel(Level.SEVERE));
    }

    /** The settings of most commands: the endpoints in their order, each once, by single calls. */
    public static DotKv.Builder to(List<Endpoint> endpoints, Duration timeout, Credentials credentials) {
        return DotKv.builder()
                .endpoints(endpoints)
                .timeout(timeout)
                .credentials(credentials)
                .retry(Retry.EACH_NODE_ONCE)
                .discovery(false)
                .pipelining(false);
    }

    /** A client with the settings of most commands, whose calls {@code --trace} shows. */
    public static DotKv open(List<Endpoint> endpoints, Duration timeout, Credentials credentials) {
        return CommandTraces.ifWanted(open(to(endpoints, timeout, credentials)), credentials);
    }

    /** A usage error if the certificates cannot be used. */
    public static DotKv open(DotKv.Builder settings) {
        quietLogs();
        try {
            return settings.build();
        } catch (UncheckedIOException unusable) {
            throw new UsageException("--certs: " + unusable.getMessage());
        }
    }
}
