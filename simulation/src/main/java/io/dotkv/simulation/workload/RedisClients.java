package io.dotkv.simulation.workload;

import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.LinearHistory;
import io.dotkv.simulation.redis.MergingHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.ReplacedStrings;
import io.dotkv.simulation.redis.ResetCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Clients of the Redis port. During the faults database 1 must be linearizable, and database 0 must lose nothing, also
 * of strings that are set and deleted. Then 32 clients use database 0 without faults, in one region if there are
 * regions, where it must be linearizable too. At last the collections are deleted, and their rows must go.
 */
public final class RedisClients implements CheckedClients {

    private static final int CALM_CLIENTS = 32;
    private static final int CALLS_OF_CALM_CLIENT = 6;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final CommandHistory strict;
    private final CommandHistory merging;
    private final CommandHistory strings;
    private final CommandHistory counter = new ResetCounter();
    private final List<CompletableFuture<?>> clients = new ArrayList<>();

    private boolean isOver;

    public RedisClients(ClientPorts ports) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports);
        this.strict = new LinearHistory(1, ports::nowNanos);
        this.merging = new MergingHistory(0, ports.excusingAttempts());
        this.strings = new ReplacedStrings(ports.history(), ports.excusingAttempts());
    }

    @Override
    public void begin() {
        MergingHistory.KEYS.forEach(key -> ports.history().commanded(Key.of(key)));
        ports.history().commanded(Key.of(ResetCounter.KEY));
        int thinkMillis = 100 << ports.random().nextInt(4);
        for (CommandHistory history :
                List.of(strict, strict, strict, merging, merging, merging, strings, strings, counter)) {
            clients.add(rounds.work(history, thinkMillis, () -> !isOver));
        }
    }

    @Override
    public void end() {
        isOver = true;
        // A replica removes an expired value only when its own clock agrees.
        rounds.setClocksAlike();
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        rounds.useOnly(rest.views().keySet());
        CommandRounds near = rounds.inOneRegion();
        CommandHistory calm = new LinearHistory(0, ports::nowNanos);
        Pipeline deletion = new Pipeline(0, List.of("DEL " + String.join(" ", MergingHistory.KEYS)), _ -> {});
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> rounds.check(strict, "StrictCommandsAreLinearizable", "Database 1 is linearizable."))
                .thenCompose(_ -> rounds.check(
                        merging,
                        "CommandsMerge",
                        "Database 0 loses nothing acknowledged, and nothing removed returns."))
                .thenCompose(_ -> rounds.check(
                        strings,
                        "StringsHaveSuccessors",
                        "A string stays until a later command replaces it, and does not return."))
                .thenCompose(_ -> rounds.check(counter, "CountersStayPositive", "No increment counts negatively."))
                .thenCompose(_ -> near.workCalmly(calm, CALM_CLIENTS, CALLS_OF_CALM_CLIENT))
                .thenCompose(_ ->
                        near.check(calm, "CalmCommandsAreLinearizable", "Without faults, database 0 is linearizable."))
                .thenCompose(_ -> rounds.insist(deletion))
                .thenCompose(_ -> rounds.awaitSweeps());
    }
}
