package io.dotkv.launcher.node;

import io.dotkv.cli.api.UsageException;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * A node inside the process of another program, for the test kit and the training of the class cache. It leaves the
 * log, signals, the collection of the heap and the exit to that program, needs no Logback, and reads no {@code DOTKV_}
 * variables. Any thread.
 */
public final class EmbeddedNode implements AutoCloseable {
    private final Node node;

    private EmbeddedNode(Node node) {
        this.node = node;
    }

    /**
     * Returns when the node listens.
     *
     * @param options as for {@code dotkv node}
     * @param route gives the address to connect to, for that of another node
     * @throws IllegalArgumentException if the options are not valid
     */
    public static EmbeddedNode start(List<String> options, UnaryOperator<HostPort> route) throws IOException {
        NodeSettings settings = settings(options);
        DataFolder.prepare(settings);
        Node node = new Node(settings, Optional.empty(), route);
        boolean isStarted = false;
        try {
            isStarted = node.start();
        } finally {
            if (!isStarted) {
                node.stop();
            }
        }
        if (!isStarted) {
            throw new IOException("node " + settings.name() + " cannot listen on " + settings.listen()
                    + settings.redis().stream()
                            .flatMap(redis -> redis.addresses().values().stream())
                            .map(address -> " or " + address)
                            .collect(Collectors.joining()));
        }
        return new EmbeddedNode(node);
    }

    private static NodeSettings settings(List<String> options) {
        NodeCommand command = new NodeCommand();
        try {
            new CommandLine(command)
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setOverwrittenOptionsAllowed(true)
                    .parseArgs(options.toArray(String[]::new));
            return command.settings(true);
        } catch (ParameterException | UsageException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public int port() {
        return node.port();
    }

    /** The port of {@code --redis}; 0 if there is none. */
    public int redisPort() {
        return node.redisPort();
    }

    /** The port of {@code --redis-shards}; 0 if there is none. */
    public int shardPort() {
        return node.shardPort();
    }

    /** Whether it coordinates writes, all its replicas vote, and it knows that these members are alive. */
    public CompletionStage<Boolean> isReadyWith(Set<String> members) {
        return node.isReadyWith(members);
    }

    /** Why it cannot go on, after a fatal error. */
    public Optional<Throwable> failure() {
        return node.failure();
    }

    /** Gives its commands to another home, as at the beginning of a stop, but stays a replica. */
    public void handOver() {
        node.handOver();
    }

    /** Becomes unreachable for the other nodes without a handover, as at a crash. It must still be closed. */
    public void stopListening() throws InterruptedException {
        node.stopListening();
    }

    /** Stops in order, as at SIGTERM. */
    @Override
    public void close() {
        node.stop();
    }
}
