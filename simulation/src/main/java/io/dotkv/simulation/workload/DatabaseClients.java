package io.dotkv.simulation.workload;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.ExpiringFields;
import io.dotkv.simulation.redis.MergingHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.SeveralDatabases;
import io.dotkv.simulation.redis.StreamHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Clients of several available databases of the Redis port, with streams and fields that expire. At last their keys are
 * deleted, and the rows must go.
 */
public final class DatabaseClients implements CheckedClients {

    private static final List<String> KEYS = Stream.concat(
                    MergingHistory.KEYS.stream(), Stream.of(StreamHistory.KEY, ExpiringFields.KEY))
            .toList();

    private record Checked(CommandHistory history, int clients, String invariant, String sentence) {}

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final List<Checked> checks;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private boolean isOver;

    public DatabaseClients(ClientPorts ports) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports);
        this.checks = List.of(
                new Checked(
                        new StreamHistory(ports.random().nextInt(2) == 0 ? 0 : 2),
                        4,
                        "StreamsMerge",
                        "A stream loses no entry and repeats no id, and its group delivers each entry."),
                new Checked(
                        new ExpiringFields(ports.excusingAttempts()),
                        2,
                        "FieldsExpireAlone",
                        "The expiry of a field neither ends another field nor undoes a delete."),
                new Checked(
                        new SeveralDatabases(ports.excusingAttempts()),
                        2,
                        "DatabasesStayApart",
                        "Each database has what was written there, and nothing else."));
    }

    @Override
    public void begin() {
        for (int database : SeveralDatabases.NUMBERS) {
            KEYS.forEach(key -> ports.history().commanded(DatabaseKeys.stored(database, Key.of(key))));
        }
        int thinkMillis = 100 << ports.random().nextInt(4);
        for (Checked checked : checks) {
            for (int client = 0; client < checked.clients; client++) {
                clients.add(rounds.work(checked.history, thinkMillis, () -> !isOver));
            }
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
        List<String> deletion = List.of("DEL " + String.join(" ", KEYS));
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> CommandRounds.all(
                        checks.stream().map(each -> rounds.check(each.history, each.invariant, each.sentence))))
                .thenCompose(_ -> rounds.awaitOtherRegions())
                .thenCompose(_ -> CommandRounds.all(SeveralDatabases.NUMBERS.stream()
                        .map(database -> rounds.insist(new Pipeline(database, deletion, _ -> {})))))
                .thenCompose(_ -> rounds.awaitSweeps());
    }
}
