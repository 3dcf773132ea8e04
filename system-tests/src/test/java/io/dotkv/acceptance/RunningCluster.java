package io.dotkv.acceptance;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.proto.cluster.v1.Health;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes n1, n2, … that formed a cluster, in a folder of their own. */
final class RunningCluster implements AutoCloseable {
    private final Path folder;
    private final String[] membership;
    private final List<RunningNode> nodes = new ArrayList<>();

    /** Three nodes that serve. */
    RunningCluster(String... options) {
        this(3, RunningNode::start, options);
    }

    /** So many nodes that serve, each started in this way. */
    RunningCluster(int size, Consumer<RunningNode> start, String... options) {
        try {
            folder = Files.createTempDirectory("dotkv-cluster-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Integer> ports =
                IntStream.range(0, size).mapToObj(_ -> RunningNode.freePort()).toList();
        String seeds = ports.stream().limit(3).map(port -> "localhost:" + port).collect(Collectors.joining(","));
        membership = size == 1 ? new String[0] : new String[] {"--seeds", seeds, "--expect", Integer.toString(size)};
        String[] all = Stream.of(membership, options).flatMap(Stream::of).toArray(String[]::new);
        ports.forEach(port -> nodes.add(new RunningNode("n" + (nodes.size() + 1), port, folder, all)));
        try {
            nodes.forEach(start);
            nodes.forEach(RunningNode::awaitServing);
            // A node serves before its own storage confirms writes, which a write at ALL needs.
            nodes.forEach(node -> Calls.await(node.name() + " has its boot", node::hasBoot));
        } catch (AssertionError notInTime) {
            close();
            throw notInTime;
        }
    }

    /** Where each node has its data, under its name. */
    Path folder() {
        return folder;
    }

    RunningNode node(int number) {
        return nodes.get(number - 1);
    }

    List<RunningNode> nodes() {
        return nodes;
    }

    /** Of all nodes, as the option {@code --endpoint} takes them. */
    String endpoints() {
        return nodes.stream().map(RunningNode::endpoint).collect(Collectors.joining(","));
    }

    /** A further node with its data in this folder, which is not started yet. */
    RunningNode further(String name, Path in) {
        return new RunningNode(name, RunningNode.freePort(), in, membership);
    }

    /** Starts what has stopped, resumes what is paused, and waits until each node knows that all are alive. */
    void repair() {
        nodes.stream().filter(RunningNode::isAlive).forEach(RunningNode::resume);
        nodes.stream().filter(node -> !node.isAlive()).forEach(RunningNode::start);
        nodes.forEach(RunningNode::awaitServing);
        Calls.await("all know that all are alive", this::allSeeAllAlive);
    }

    boolean allSeeAllAlive() {
        return allSeeAllAlive(nodes);
    }

    static boolean allSeeAllAlive(List<RunningNode> nodes) {
        return nodes.stream().allMatch(node -> nodes.stream().allMatch(seen -> node.sees(seen.name(), Health.ALIVE)));
    }

    @Override
    public void close() {
        nodes.forEach(RunningNode::close);
        try {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
