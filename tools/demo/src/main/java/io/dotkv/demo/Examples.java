package io.dotkv.demo;

import io.dotkv.client.call.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The examples that a demo prints. Every line can be typed as it stands. */
final class Examples {
    private static final List<Integer> DEFAULT_PORTS = List.of(3001, 3002, 3003);

    private Examples() {}

    static List<String> dotkv(String program, List<Endpoint> nodes) {
        boolean defaults = nodes.stream().map(Endpoint::port).toList().equals(DEFAULT_PORTS);
        String endpoints = nodes.stream().map(Endpoint::toString).collect(Collectors.joining(","));
        String at = defaults ? "" : " --endpoint " + endpoints;
        return List.of(
                program + " put cart:42 '3 apples'" + at,
                program + " get cart:42 --endpoint " + nodes.getLast(),
                program + " cluster status" + at);
    }

    static List<String> curl(List<Endpoint> nodes) {
        String path = "/v1/keys/cart:42";
        return List.of("curl -X PUT -d '3 apples' " + nodes.getFirst() + path, "curl " + nodes.getLast() + path);
    }

    static List<String> grpcurl(List<Endpoint> nodes) {
        String service = " dotkv.replication.v1.ReplicationService/";
        return List.of(
                "grpcurl -plaintext -d '{\"key\": \"cart:42\", \"value\": \"4 pears\"}' " + nodes.getFirst() + service
                        + "Put",
                "grpcurl -plaintext -d '{\"key\": \"cart:42\"}' " + nodes.getLast() + service + "Get",
                "grpcurl -plaintext -d '{\"key\": \"cart:42\", \"consistency\": \"ALL\"}' " + nodes.getFirst() + service
                        + "Delete",
                "grpcurl -plaintext " + nodes.getFirst() + " list");
    }

    static List<String> redis(List<Integer> ports) {
        return List.of(
                "redis-cli -p " + ports.getFirst() + " incr visits", "redis-cli -p " + ports.getLast() + " get visits");
    }

    /** How to take a node away and see that the rest goes on. */
    static List<String> kill(String program, List<Endpoint> nodes, String victim, long pid) {
        List<String> lines = new ArrayList<>();
        lines.add("kill -9 " + pid + "    # " + victim);
        lines.addAll(dotkv(program, nodes.subList(0, 1)).subList(0, 1));
        lines.add(dotkv(program, nodes).getLast());
        return lines;
    }

    /** A write at the speed of one region, a read in another, and a write that waits for all. */
    static List<String> regions(String program, DemoNode here, DemoNode there) {
        return List.of(
                program + " put cart:42 '3 apples'" + at(here),
                program + " get cart:42" + at(there),
                program + " put cart:42 '4 pears' --consistency each_quorum" + at(there),
                program + " cluster status" + at(here));
    }

    /** How to cut the link between two regions, and see that both go on and lose nothing. */
    static List<String> cut(String program, DemoNode here, DemoNode there) {
        String control =
                "curl -H 'Content-Type: application/json' -d '{\"action\": \"DEMO_ACTION_%s_LINK\", \"regions\": [\"%s\", \"%s\"]}' %s/v1/demo";
        return List.of(
                String.format(Locale.ROOT, control, "CUT", here.region(), there.region(), here.localhost()),
                program + " update likes counter add 1" + at(here),
                program + " update likes counter add 1" + at(there),
                String.format(Locale.ROOT, control, "HEAL", here.region(), there.region(), here.localhost()),
                program + " read likes" + at(here));
    }

    private static String at(DemoNode node) {
        return " --endpoint " + node.localhost() + "    # in " + node.region();
    }
}
