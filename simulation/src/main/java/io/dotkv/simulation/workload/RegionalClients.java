package io.dotkv.simulation.workload;

import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.regional.CollectedCounters;
import io.dotkv.simulation.regional.ExpiringSessions;
import io.dotkv.simulation.regional.RateLimits;
import io.dotkv.simulation.regional.RegionalProgram;
import io.dotkv.simulation.regional.TrimmedStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The clients of {@linkplain RegionalProgram programs} that use the same keys in all regions. Without regions, only
 * faults make their commands concurrent.
 */
public final class RegionalClients implements CheckedClients {

    private static final int ROAMING_CLIENTS = 2;
    private static final int MOST_RESIDENTS = 3;
    private static final int WIND_UP_MILLIS = 300;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final List<RegionalProgram> programs;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private boolean isOver;

    public RegionalClients(ClientPorts ports) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports);
        boolean isCalmInside = ports.place().calmRoundTripNanos() > 0;
        List<RegionalProgram> all = List.of(
                new TrimmedStream(isCalmInside),
                new CollectedCounters(ports.history().attempts()),
                new RateLimits(ports.history().attempts()),
                new ExpiringSessions(
                        millis -> ports.nodes().forEach(node -> node.clock().jump(millis))));
        // The programs have different keys, so a run with all of them would only take longer.
        this.programs = List.of(all.get(ports.random().nextInt(all.size())));
    }

    @Override
    public void begin() {
        for (RegionalProgram program : programs) {
            program.keys().forEach(key -> ports.history().commanded(Key.of(key)));
            int thinkMillis = 100 << ports.random().nextInt(4);
            for (int client = 0; client < ROAMING_CLIENTS; client++) {
                clients.add(rounds.work(program, thinkMillis, () -> !isOver));
            }
            // So the residents are all in one region in some runs, and in several in others.
            for (int left = 1 + ports.random().nextInt(MOST_RESIDENTS); left > 0; left--) {
                clients.add(rounds.inOneRegion().send(program.newResident(), thinkMillis / 2, () -> !isOver));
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
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> rounds.awaitOtherRegions())
                .thenCompose(_ -> CommandRounds.all(programs.stream().map(this::check)));
    }

    private CompletableFuture<?> check(RegionalProgram program) {
        return rounds.inOneRegion()
                .send(program::windUp, WIND_UP_MILLIS, () -> !program.isWoundUp())
                .thenCompose(_ -> rounds.awaitOtherRegions())
                .thenCompose(_ -> rounds.check(program, program.invariant(), program.promise()));
    }
}
