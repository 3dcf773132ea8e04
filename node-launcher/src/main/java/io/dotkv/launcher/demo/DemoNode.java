package io.dotkv.launcher.demo;

import io.dotkv.client.call.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One node of a demonstration.
 *
 * @param name n1, n2, …
 * @param listen where it listens
 * @param data where it stores
 * @param ports further ports on its host, by their options
 */
record DemoNode(String name, Endpoint listen, Path data, Map<String, Integer> ports) {
    DemoNode(String name, Endpoint listen, Path data) {
        this(name, listen, data, Map.of());
    }

    /** The same node with one more port, such as that of {@code --metrics}. */
    DemoNode with(String option, int port) {
        Map<String, Integer> more = new TreeMap<>(ports);
        more.put(option, port);
        return new DemoNode(name, listen, data, more);
    }

    Optional<Integer> redisPort() {
        return Optional.ofNullable(ports.get("--redis"));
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
        Stream<String> further = ports.entrySet().stream()
                .flatMap(port -> Stream.of(port.getKey(), listen.host() + ":" + port.getValue()));
        return Stream.concat(usual, further).toList();
    }

    /** Where people reach it. */
    Endpoint localhost() {
        return new Endpoint("localhost", listen.port());
    }
}
