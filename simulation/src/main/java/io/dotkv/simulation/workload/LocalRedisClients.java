package io.dotkv.simulation.workload;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.LinearHistory;
import io.dotkv.simulation.redis.Pipeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients of the Redis port in each region, in a run in which nothing fails but the links. Each region has a database
 * of its own, which must be linearizable throughout. No command may fail, or take as long as a round trip on a link.
 */
public final class LocalRedisClients implements CheckedClients {
    private static final int FIRST_DATABASE = 4;
    private static final int CLIENTS = 3;
    private static final int THINK_MILLIS = 400;

    private final ClientPorts ports;
    private final List<Supplier<CompletableFuture<?>>> checks = new ArrayList<>();
    private boolean isOver;

    public LocalRedisClients(ClientPorts ports) {
        this.ports = ports;
    }

    @Override
    public void begin() {
        for (String region : ports.place().regions()) {
            CommandRounds rounds = new CommandRounds(ports.in(region));
            CommandHistory history = new Timed(new LinearHistory(FIRST_DATABASE + checks.size(), ports::nowNanos));
            CompletableFuture<?> work = CommandRounds.all(
                    IntStream.range(0, CLIENTS).mapToObj(_ -> rounds.work(history, THINK_MILLIS, () -> !isOver)));
            checks.add(() -> work.thenCompose(_ -> rounds.check(
                    history,
                    "LocalCommandsAreLinearizable",
                    "Without faults inside a region, the keys that only it writes are linearizable there.")));
        }
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return CommandRounds.all(checks.stream().map(Supplier::get));
    }

    /** A history whose commands must all be done in time. */
    private final class Timed implements CommandHistory {
        private final CommandHistory history;

        Timed(CommandHistory history) {
            this.history = history;
        }

        @Override
        public Pipeline next(RandomSource random) {
            Pipeline pipeline = history.next(random);
            long beganNanos = ports.nowNanos();
            return new Pipeline(pipeline.database(), pipeline.lines(), answer -> {
                long tookNanos = ports.nowNanos() - beganNanos;
                if (!answer.isDone() || tookNanos >= ports.place().calmRoundTripNanos()) {
                    ports.violated(
                            "LocalCommandsStayLocal",
                            "Without faults inside a region, no command fails or waits for another region.",
                            pipeline.lines() + " answered " + answer + " after " + tookNanos / ClientPorts.MILLI
                                    + " ms");
                }
                pipeline.ended().accept(answer);
            });
        }

        @Override
        public List<Pipeline> lastReads() {
            return history.lastReads();
        }

        @Override
        public Optional<String> violation() {
            return history.violation();
        }
    }
}
