package io.dotkv.simulation.workload;

import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.LinearHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Clients whose commands in database 0 must be linearizable during faults. They are busy just before each fault, so
 * that it meets commands in every stage, and go on slowly with the same keys, so that they see what a failed node
 * brings back.
 */
public final class OrderClients implements CheckedClients {
    /** A fault comes at each multiple of this time. */
    public static final long PERIOD_NANOS = 15_000 * ClientPorts.MILLI;

    private static final long BUSY_NANOS = 300 * ClientPorts.MILLI;
    private static final int BUSY_CLIENTS = 9;
    private static final int SLOW_CLIENTS = 3;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final LinearHistory history;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private boolean isOver;

    /**
     * @param hasHome whether all keys have the same replicas. Otherwise a fault can leave a part of a transaction
     */
    public OrderClients(ClientPorts ports, boolean hasHome) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports.inOneRegion());
        this.history = LinearHistory.duringFaults(ports.history(), hasHome);
    }

    public static long untilFaultNanos(long nowNanos) {
        return PERIOD_NANOS - nowNanos % PERIOD_NANOS;
    }

    @Override
    public void begin() {
        for (int client = 0; client < SLOW_CLIENTS; client++) {
            clients.add(rounds.work(history, 600, () -> !isOver));
        }
        ports.client().in(untilFaultNanos(ports.nowNanos() + BUSY_NANOS), this::beBusy);
    }

    private void beBusy() {
        if (!isOver) {
            long endNanos = ports.nowNanos() + BUSY_NANOS;
            history.turnToNewKeys();
            for (int client = 0; client < BUSY_CLIENTS; client++) {
                clients.add(rounds.work(history, 5, () -> ports.nowNanos() < endNanos));
            }
            ports.client().in(PERIOD_NANOS, this::beBusy);
        }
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
                        history, "CommandsAreLinearizable", "With one fault at a time, database 0 is linearizable."));
    }
}
