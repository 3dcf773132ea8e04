package io.dotkv.demo;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.process.Program;
import io.dotkv.cli.context.ContextStore;
import io.dotkv.client.call.Endpoint;
import java.io.PrintStream;
import java.util.List;
import java.util.stream.Stream;

/** Says what runs where, and what to try. */
final class Introduction {
    private final Console console;
    private final Program program;

    Introduction(Console console, Program program) {
        this.console = console;
        this.program = program;
    }

    /** @param nodes those that serve */
    void print(List<SupervisedNode> nodes) {
        PrintStream out = console.out();
        List<DemoNode> plans = nodes.stream().map(SupervisedNode::plan).toList();
        out.println();
        nodes.forEach(node -> out.println("  " + node.summary()));
        // The examples must not write to the cluster of a context.
        String dotkv = program.typed(
                new ContextStore(console).selected().isPresent() ? List.of("--context", "none") : List.of());
        boolean hasRegions = !plans.getFirst().region().isEmpty();
        if (hasRegions) {
            tellRegions(dotkv, plans.getFirst(), plans.getLast());
        } else {
            tellNodes(dotkv, nodes);
        }
        // Last, so that it is on the screen of a small terminal.
        out.println();
        out.println(
                hasRegions
                        ? "Open the console, to see the regions and their lag, and to cut and heal a link:"
                        : "Open the console, to see the cluster and to kill, pause or cut off its nodes:");
        out.println();
        out.println("  ==>  " + plans.getFirst().consoleUrl());
        out.println();
        out.println("Ctrl-C stops all of them.");
        out.flush();
    }

    private void tellRegions(String dotkv, DemoNode here, DemoNode there) {
        section("Try it, in another terminal:", Examples.regions(dotkv, here, there));
        List<Integer> redis = Stream.of(here, there)
                .flatMap(node -> node.redisPort().stream())
                .toList();
        if (!redis.isEmpty()) {
            section("With a Redis client:", Examples.redis(redis));
        }
        section("Cut the link, count on both sides, and heal it; the counts add up:", Examples.cut(dotkv, here, there));
    }

    private void tellNodes(String dotkv, List<SupervisedNode> nodes) {
        List<DemoNode> plans = nodes.stream().map(SupervisedNode::plan).toList();
        List<Endpoint> endpoints = plans.stream().map(DemoNode::localhost).toList();
        section("Try it, in another terminal:", Examples.dotkv(dotkv, endpoints));
        section("With curl:", Examples.curl(endpoints));
        section("With grpcurl:", Examples.grpcurl(endpoints));
        List<Integer> redis =
                plans.stream().flatMap(node -> node.redisPort().stream()).toList();
        if (!redis.isEmpty()) {
            section("With a Redis client:", Examples.redis(redis));
        }
        SupervisedNode victim = nodes.get(nodes.size() / 2);
        long pid = victim.pid();
        if (pid != 0 && nodes.size() > 1) {
            section(
                    "Kill a node; the others keep serving:",
                    Examples.kill(dotkv, endpoints, victim.plan().name(), pid));
        }
    }

    private void section(String title, List<String> lines) {
        console.out().println();
        console.out().println(title);
        lines.forEach(line -> console.out().println("  " + line));
    }
}
