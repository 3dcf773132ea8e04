package io.dotkv.simulation.workload;

import io.dotkv.replication.api.Consistency;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.queue.TicketHistory;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.LinearHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Clients of one region at its default level, whose commands must keep one order during any faults. */
public final class TicketClients implements CheckedClients {

    private static final int CLIENTS = 8;
    private static final int LINEAR_CLIENTS = 4;
    private static final int TURN_MILLIS = 10_000;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final CommandHistory tickets;
    private final LinearHistory linear;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private boolean isOver;

    public TicketClients(ClientPorts everywhere) {
        this.ports = everywhere.inOneRegion();
        this.rounds = new CommandRounds(ports);
        this.tickets = new TicketHistory(ports.history());
        this.linear = LinearHistory.duringFaults(ports.history(), false);
    }

    @Override
    public void begin() {
        ClientPlace place = ports.place();
        // With regions, commands at QUORUM run in no epoch.
        if (place.called().stream()
                .allMatch(node -> node.region().isEmpty() || place.levelAt(node) == Consistency.LOCAL_QUORUM)) {
            int thinkMillis = 50 << ports.random().nextInt(5);
            for (int client = 0; client < CLIENTS; client++) {
                clients.add(rounds.work(tickets, thinkMillis, () -> !isOver));
            }
            for (int client = 0; client < LINEAR_CLIENTS; client++) {
                clients.add(rounds.work(linear, thinkMillis, () -> !isOver));
            }
            turnToNewKeys();
        }
    }

    private void turnToNewKeys() {
        if (!isOver) {
            linear.turnToNewKeys(ports.random());
            ports.within(TURN_MILLIS, this::turnToNewKeys);
        }
    }

    @Override
    public void end() {
        isOver = true;
        // A replica removes an expired lease only when its own clock agrees.
        rounds.setClocksAlike();
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        rounds.useOnly(rest.views().keySet());
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> rounds.check(
                        tickets,
                        "OneHomeAtATime",
                        "No number, lock or element goes to two clients, and a read misses no acknowledged command."))
                .thenCompose(_ -> rounds.check(
                        linear, "CommandsAreLinearizable", "Within a region, database 0 is linearizable."));
    }
}
