package io.dotkv.simulation.workload;

import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.redis.LinearHistory;
import io.dotkv.simulation.redis.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Clients whose commands in database 0 must be linearizable during faults. They are busy just before each fault, so
 * that it meets commands in every stage, and go on slowly with the same keys. Half of the time they leave those keys
 * soon after the takeover, so that no later write hides what a failed node brings back. The clients of the nodes that
 * a fault has spared must get no error.
 */
public final class OrderClients implements CheckedClients {
    /** A fault comes at each multiple of this time. */
    public static final long PERIOD_NANOS = 15_000 * ClientPorts.MILLI;

    /** The default of a node. A shorter deadline would end before the latches of a dead node do. */
    private static final long DEADLINE_NANOS = 5_000 * ClientPorts.MILLI;

    private static final long BUSY_NANOS = 300 * ClientPorts.MILLI;
    private static final int BUSY_CLIENTS = 9;
    /** One client of each node stays busy for so long after a fault, while a home that is cut off has its lease. */
    private static final long LEASE_NANOS = 600 * ClientPorts.MILLI;

    private static final long TAKEOVER_NANOS = 2_000 * ClientPorts.MILLI;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final LinearHistory history;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();

    /** The nodes of each fault so far. A request to a killed node can end only after the next fault. */
    private final List<List<SimulatedNode>> struck = new ArrayList<>(List.of(List.of()));

    private boolean isOver;

    /**
     * @param hasHome whether the keys of one tag have the same replicas. Otherwise a fault can leave a part of a
     *     transaction
     */
    public OrderClients(ClientPorts ports, boolean hasHome) {
        this.ports = ports.inOneRegion();
        this.rounds = new CommandRounds(this.ports, new RedisSessions(this.ports, DEADLINE_NANOS, true));
        this.history = LinearHistory.duringFaults(ports.history(), hasHome);
    }

    public static long untilFaultNanos(long nowNanos) {
        return PERIOD_NANOS - nowNanos % PERIOD_NANOS;
    }

    /** The nodes that have these clients, which are those of one region. */
    public List<SimulatedNode> nodes() {
        return ports.place().called();
    }

    /** Until the next fault, only the clients of these nodes may get errors. */
    public void expectErrorsAt(List<SimulatedNode> nodes) {
        struck.add(nodes);
    }

    @Override
    public void begin() {
        ports.place().called().forEach(node -> work(node, 600, () -> !isOver));
        ports.client().in(untilFaultNanos(ports.nowNanos() + BUSY_NANOS), this::beBusy);
    }

    private void beBusy() {
        if (!isOver) {
            long endNanos = ports.nowNanos() + BUSY_NANOS;
            List<SimulatedNode> nodes = ports.place().called();
            history.turnToNewKeys(ports.random());
            for (int client = 0; client < BUSY_CLIENTS; client++) {
                work(nodes.get(client % nodes.size()), 5, () -> ports.nowNanos() < endNanos);
            }
            ports.client()
                    .in(
                            BUSY_NANOS,
                            () -> nodes.forEach(
                                    node -> work(node, 40, () -> ports.nowNanos() < endNanos + LEASE_NANOS)));
            if (ports.random().nextInt(2) == 0) {
                ports.client().in(BUSY_NANOS + TAKEOVER_NANOS, () -> history.turnToNewKeys(ports.random()));
            }
            ports.client().in(PERIOD_NANOS, this::beBusy);
        }
    }

    private void work(SimulatedNode node, int thinkMillis, BooleanSupplier goesOn) {
        clients.add(rounds.at(node).send(random -> watched(history.next(random), node), thinkMillis, goesOn));
    }

    private Pipeline watched(Pipeline pipeline, SimulatedNode node) {
        int first = struck.size() - 1;
        return new Pipeline(
                pipeline.database(), pipeline.lines(), pipeline.ended().andThen(answer -> {
                    if (!answer.isDone() && struck.stream().skip(first).noneMatch(nodes -> nodes.contains(node))) {
                        errors.add(pipeline.lines() + " at " + node.id() + " got " + answer.words() + " after "
                                + ports.nowNanos() / ClientPorts.MILLI + " ms of the run");
                    }
                }));
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        rounds.useOnly(rest.views().keySet());
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> rounds.check(
                        history, "CommandsAreLinearizable", "Within a region, database 0 is linearizable."))
                .thenRun(() -> errors.stream()
                        .findFirst()
                        .ifPresent(first -> ports.violated(
                                "SurvivorsGetNoError",
                                "After one fault, the clients of the other nodes get no error.",
                                first + ", as the first of " + errors.size())));
    }
}
