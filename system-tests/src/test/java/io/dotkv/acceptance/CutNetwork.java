package io.dotkv.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Nodes that formed a cluster and whose traffic to each other can be cut; that of clients never is. Each node
 * finds the others by name, and each name at an address of loopback of its own, where a {@link SilentLink} leads to the
 * other node.
 */
final class CutNetwork implements AutoCloseable {
    private final int size;
    private final Path folder;

    private final List<RunningNode> nodes = new ArrayList<>();
    /** By who dials and who is dialled; null on the diagonal. */
    private final @Nullable SilentLink[][] links;

    /** A cluster whose every node serves. */
    CutNetwork(Path folder, int size) {
        this(folder, size, RunningNode::start);
    }

    /** The same, with each node started in this way. */
    CutNetwork(Path folder, int size, Consumer<RunningNode> start) {
        this.size = size;
        this.folder = folder;
        this.links = new @Nullable SilentLink[size][size];
        List<Integer> ports = IntStream.range(0, size)
                .mapToObj(node -> RunningNode.freePort())
                .toList();
        String seeds = IntStream.range(0, size)
                .mapToObj(node -> host(node) + ":" + ports.get(node))
                .collect(Collectors.joining(","));
        for (int from = 0; from < size; from++) {
            StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
            for (int to = 0; to < size; to++) {
                String address = from == to ? "127.0.0.1" : "127.0." + (from + 1) + "." + (to + 1);
                hosts.append(address).append(' ').append(host(to)).append('\n');
                if (from != to) {
                    links[from][to] = new SilentLink(address, ports.get(to));
                }
            }
            nodes.add(create(from, ports.get(from), seeds, hosts.toString()));
        }
        try {
            nodes.forEach(start);
            nodes.forEach(RunningNode::awaitServing);
        } catch (AssertionError notInTime) {
            close();
            throw notInTime;
        }
    }

    private RunningNode create(int node, int port, String seeds, String hosts) {
        Path file = folder.resolve("hosts" + node);
        try {
            Files.writeString(file, hosts);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String advertised = host(node) + ":" + port;
        String[] options = {"--seeds", seeds, "--expect", String.valueOf(size), "--advertise", advertised};
        return new RunningNode("n" + (node + 1), port, folder, options)
                .through("env", "JDK_JAVA_OPTIONS=-Djdk.net.hosts.file=" + file);
    }

    private static String host(int node) {
        return "n" + (node + 1) + ".test";
    }

    RunningNode node(int number) {
        return nodes.get(number - 1);
    }

    List<RunningNode> nodes() {
        return nodes;
    }

    /** What the node sends reaches no other any more. */
    void cutFrom(int number) {
        for (int other = 0; other < size; other++) {
            if (other != number - 1) {
                link(number - 1, other).silenceThere();
                link(other, number - 1).silenceBack();
            }
        }
    }

    /** What others send does not reach the node any more. */
    void cutTo(int number) {
        for (int other = 0; other < size; other++) {
            if (other != number - 1) {
                link(number - 1, other).silenceBack();
                link(other, number - 1).silenceThere();
            }
        }
    }

    /** Nothing passes between these nodes and the others any more. */
    void cutOff(List<RunningNode> side) {
        for (int from = 0; from < size; from++) {
            for (int to = 0; to < size; to++) {
                if (side.contains(nodes.get(from)) != side.contains(nodes.get(to))) {
                    link(from, to).silenceThere();
                    link(from, to).silenceBack();
                }
            }
        }
    }

    void slowDown(int bytesPerSecond) {
        forEachLink(link -> link.slowDown(bytesPerSecond));
    }

    void heal() {
        forEachLink(SilentLink::heal);
    }

    private SilentLink link(int from, int to) {
        return Objects.requireNonNull(links[from][to]);
    }

    private void forEachLink(Consumer<SilentLink> visitor) {
        for (SilentLink[] ofOne : links) {
            for (SilentLink link : ofOne) {
                if (link != null) {
                    visitor.accept(link);
                }
            }
        }
    }

    @Override
    public void close() {
        nodes.forEach(RunningNode::close);
        forEachLink(SilentLink::close);
    }
}
