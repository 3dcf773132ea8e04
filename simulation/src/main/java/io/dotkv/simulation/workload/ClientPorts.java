package io.dotkv.simulation.workload;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.history.Violation;
import io.dotkv.simulation.machine.NodeProcess;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.machine.SimulationContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * What further clients use of a run.
 *
 * @param client their process
 * @param place which nodes they call, and at which level
 * @param spillWrites at so many writes their programs move to the disk, so that small ones take the path of large ones
 */
public record ClientPorts(
        SimulationContext world,
        NodeProcess client,
        List<SimulatedNode> nodes,
        RandomSource random,
        History history,
        Consumer<Violation> violations,
        ClientPlace place,
        int spillWrites) {
    static final long MILLI = 1_000_000;

    public ClientPorts spillingAt(int writes) {
        return new ClientPorts(world, client, nodes, random, history, violations, place, writes);
    }

    /** For clients that call only the nodes of one region. */
    ClientPorts in(String region) {
        return new ClientPorts(world, client, nodes, random, history, violations, place.in(region), spillWrites);
    }

    /** For clients that call only one node. */
    ClientPorts at(SimulatedNode node) {
        ClientPlace there = new ClientPlace(List.of(node), place.regions(), place.local(), place.calmRoundTripNanos());
        return new ClientPorts(world, client, nodes, random, history, violations, there, spillWrites);
    }

    /** Whether all commands run in one order, because the cluster has no regions. */
    boolean hasOneOrder() {
        return nodes.stream().allMatch(node -> node.region().isEmpty());
    }

    /** The attempts that can excuse a command for counting twice, or for coming late. In one order, none can. */
    Attempts excusingAttempts() {
        return hasOneOrder() ? new Attempts(this::nowNanos) : history.attempts();
    }

    /** For clients that stay in one region, if there are regions. */
    ClientPorts inOneRegion() {
        return place.regions().isEmpty()
                ? this
                : in(place.regions().get(random.nextInt(place.regions().size())));
    }

    long nowNanos() {
        return world.time().monotonicNanos();
    }

    void violated(String invariant, String sentence, String how) {
        violations.accept(new Violation(invariant, sentence, how));
    }

    /** Runs a task after a random pause of up to so many milliseconds. */
    void within(int millis, Runnable task) {
        client.in(1 + random.nextInt(1000 * millis) * 1000L, task);
    }

    /** A {@link #call} that also loses the time for which it waits at a sleeping node, as in a gRPC pipeline. */
    <T> void callByPipeline(
            String what,
            long timeoutNanos,
            BiFunction<SimulatedNode, Long, CompletionStage<T>> call,
            Consumer<Optional<T>> taker) {
        SimulatedNode node = SimulatedNode.anyCalled(place.called(), nodes, random);
        long sleptNanos = node.clock().sleptNanos();
        call(
                node,
                what,
                timeoutNanos,
                (_, deadlineNanos) ->
                        call.apply(node, deadlineNanos - (node.clock().sleptNanos() - sleptNanos)),
                taker);
    }

    /** Calls a random node, with a deadline by its clock. The time in transit counts. Empty without an answer. */
    <T> void call(
            String what,
            long timeoutNanos,
            BiFunction<SimulatedNode, Long, CompletionStage<T>> call,
            Consumer<Optional<T>> taker) {
        call(SimulatedNode.anyCalled(place.called(), nodes, random), what, timeoutNanos, call, taker);
    }

    private <T> void call(
            SimulatedNode node,
            String what,
            long timeoutNanos,
            BiFunction<SimulatedNode, Long, CompletionStage<T>> call,
            Consumer<Optional<T>> taker) {
        long deadlineNanos = node.clock().monotonicNanos() + timeoutNanos;
        var _ = world.network()
                .call(
                        client,
                        node.host().address(),
                        what,
                        timeoutNanos + timeoutNanos / 4,
                        false,
                        there -> call.apply(node, deadlineNanos))
                .whenComplete((answer, failure) -> client.in(0, () -> taker.accept(Optional.ofNullable(answer))));
    }
}
