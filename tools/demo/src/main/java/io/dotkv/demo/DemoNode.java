package io.dotkv.demo;

import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * One node of a demonstration.
 *
 * @param name n1, n2, …
 * @param listen where it listens
 * @param data where it stores
 * @param ports further ports on its host, by their options
 * @param isAdded whether it joins the cluster that the others have formed
 * @param region empty in a demo without regions
 */
record DemoNode(String name, Endpoint listen, Path data, Map<String, Integer> ports, boolean isAdded, String region) {
    static final String LOOPBACK = "127.0.0.1";
    static final int MOST = 9;
    private static final int LAST_PORT = 65_535;

    DemoNode(String name, Endpoint listen, Path data) {
        this(name, listen, data, Map.of(), false, "");
    }

    DemoNode in(String other) {
        return new DemoNode(name, listen, data, ports, isAdded, other);
    }

    /** The same node with one more port, such as that of {@code --metrics}. */
    DemoNode with(String option, int port) {
        Map<String, Integer> more = new TreeMap<>(ports);
        more.put(option, port);
        return new DemoNode(name, listen, data, more, isAdded, region);
    }

    /**
     * The node to add to these. It has the next name, and for each port of the last one the next that is free. It is in
     * the first of the regions with the fewest nodes.
     *
     * @throws IOException if no port is free
     */
    static DemoNode after(List<DemoNode> all, IntPredicate isTaken) throws IOException {
        Set<Integer> used = new HashSet<>();
        for (DemoNode node : all) {
            used.add(node.listen.port());
            used.addAll(node.ports.values());
        }
        DemoNode last = all.getLast();
        String name = "n" + (all.size() + 1);
        Endpoint listen = new Endpoint(LOOPBACK, claimAfter(last.listen.port(), used, isTaken));
        DemoNode next = new DemoNode(name, listen, last.data.resolveSibling(name), Map.of(), true, smallestRegion(all));
        for (Map.Entry<String, Integer> port : last.ports.entrySet()) {
            next = next.with(port.getKey(), claimAfter(port.getValue(), used, isTaken));
        }
        return next;
    }

    private static String smallestRegion(List<DemoNode> all) {
        List<String> regions = all.stream().map(DemoNode::region).toList();
        return Collections.min(regions, Comparator.comparingInt(region -> Collections.frequency(regions, region)));
    }

    private static int claimAfter(int before, Set<Integer> used, IntPredicate isTaken) throws IOException {
        for (int port = before + 1; port <= LAST_PORT; port++) {
            if (used.add(port) && !isTaken.test(port)) {
                return port;
            }
        }
        throw new IOException("no port after " + before + " is free");
    }

    /** Whether something listens on this port of the loopback address. */
    static boolean isTaken(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), port));
            return false;
        } catch (IOException taken) {
            return true;
        }
    }

    Path log() {
        return data.resolveSibling(name + ".log");
    }

    String consoleUrl() {
        return "http://" + localhost();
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
                Long.toString(all.stream().filter(node -> !node.isAdded).count()),
                "--parent-pid",
                Long.toString(parentPid));
        Stream<String> further = ports.entrySet().stream()
                .flatMap(port -> Stream.of(port.getKey(), listen.host() + ":" + port.getValue()));
        Stream<String> joining = isAdded ? Stream.of("--join-only") : Stream.empty();
        Stream<String> placed = region.isEmpty() ? Stream.empty() : Stream.of("--region", region);
        return Stream.of(usual, further, joining, placed)
                .flatMap(words -> words)
                .toList();
    }

    /** Where people reach it. */
    Endpoint localhost() {
        return new Endpoint("localhost", listen.port());
    }
}
