package io.dotkv.launcher.demo;

import io.dotkv.client.call.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * One node of a demonstration.
 *
 * @param name n1, n2, …
 * @param listen where it listens
 * @param data where it stores
 * @param options further options of the node
 */
record DemoNode(String name, Endpoint listen, Path data, List<String> options) {
    DemoNode(String name, Endpoint listen, Path data) {
        this(name, listen, data, List.of());
    }

    /** The same node with metrics on a port of its host. */
    DemoNode withMetrics(int port) {
        return new DemoNode(name, listen, data, List.of("--metrics", listen.host() + ":" + port));
    }

    /** The arguments of the program that start it among these nodes, to stop when the given process goes. */
    List<String> arguments(List<DemoNode> all, long parentPid) {
        String seeds = String.join(
                ",", all.stream().map(node -> node.listen.toString()).toList());
        Stream<String> usual = Stream.of(
                "node",
                "--name",
                name,
                "--listen",
                listen.toString(),
                "--data",
                data.toString(),
                "--seeds",
                seeds,
                "--expect",
                Integer.toString(all.size()),
                "--parent-pid",
                Long.toString(parentPid));
        return Stream.concat(usual, options.stream()).toList();
    }

    /** Where people reach it. */
    Endpoint localhost() {
        return new Endpoint("localhost", listen.port());
    }
}
