package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.RespClient;
import io.dotkv.redis.Request;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.LinearHistory;
import io.dotkv.simulation.redis.MergingHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/** Sends the requests of one history to the Redis ports of the nodes, from any number of threads. */
final class RedisCalls implements Workload {
    private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

    private final CommandHistory history;
    private final Faults faults;
    private final RandomSource random;
    private final Map<PipelineAnswer.Ending, Integer> counts = new EnumMap<>(PipelineAnswer.Ending.class);

    /** Connections are used again, since a handshake of TLS costs more than a command. */
    private final Map<RunningNode, Queue<RespClient>> idle = new ConcurrentHashMap<>();

    RedisCalls(CommandHistory history, Faults faults, long seed) {
        this.history = history;
        this.faults = faults;
        this.random = new SeededRandom(seed);
    }

    /** Database 0 loses nothing, and brings nothing back. */
    static RedisCalls merging(Faults faults, long seed) {
        return new RedisCalls(new MergingHistory(0, new Attempts(System::nanoTime)), faults, seed);
    }

    /** Database 1 is linearizable. */
    static RedisCalls strict(Faults faults, long seed) {
        return new RedisCalls(new LinearHistory(1, System::nanoTime), faults, seed);
    }

    @Override
    public BooleanSupplier client(int number, Random ofClient) {
        return () -> {
            Pipeline pipeline;
            synchronized (this) {
                pipeline = history.next(random);
            }

            PipelineAnswer answer = send(pipeline, faults.anyNode(ofClient));
            synchronized (this) {
                pipeline.ended().accept(answer);
                counts.merge(answer.ending(), 1, Integer::sum);
            }
            if (!answer.isDone()) {
                Until.pause(AFTER_FAILURE);
            }
            return answer.isDone();
        };
    }

    @Override
    public void check() {
        System.out.println("Calls of " + history.getClass().getSimpleName() + ": " + counts());
        if (history instanceof MergingHistory) {
            var _ = faults.nodes().getFirst().command("cluster", "converge", "--wait", "--timeout", "3m");
            // Second attempts are cancelled some seconds after the replicas have met.
            long endNanos = System.nanoTime() + Calls.PATIENCE.toNanos();
            Calls.await(
                    Calls.PATIENCE.multipliedBy(2),
                    "database 0 has settled",
                    () -> violation().isEmpty() || System.nanoTime() - endNanos > 0);
        }
        assertThat(violation()).isEmpty();
        idle.values().forEach(connections -> connections.forEach(RespClient::close));
        idle.clear();
    }

    /** How the calls have ended. */
    synchronized Map<PipelineAnswer.Ending, Integer> counts() {
        return new EnumMap<>(counts);
    }

    /** Makes the last reads, and tells how a promise is broken, if one is. */
    synchronized Optional<String> violation() {
        for (Pipeline pipeline : history.lastReads()) {
            Calls.await(pipeline.lines() + " is answered", () -> {
                PipelineAnswer answer = send(pipeline, faults.anyNode(ThreadLocalRandom.current()));
                if (answer.isDone()) {
                    pipeline.ended().accept(answer);
                }
                return answer.isDone();
            });
        }
        return history.violation();
    }

    /** Sends it on a connection of its own, without TLS. */
    static PipelineAnswer send(Pipeline pipeline, int port) {
        try (RespClient connection = RespClient.to(port)) {
            return exchange(pipeline.requests(), connection);
        } catch (UncheckedIOException e) {
            return new PipelineAnswer(PipelineAnswer.Ending.NOT_APPLIED, List.of(e.toString()));
        }
    }

    private PipelineAnswer send(Pipeline pipeline, RunningNode node) {
        Queue<RespClient> connections = idle.computeIfAbsent(node, _ -> new ConcurrentLinkedQueue<>());
        RespClient connection = connections.poll();
        try {
            connection = connection != null ? connection : node.connectRedis();
        } catch (IOException e) {
            return new PipelineAnswer(PipelineAnswer.Ending.NOT_APPLIED, List.of(e.toString()));
        }
        PipelineAnswer answer = exchange(pipeline.requests(), connection);
        if (answer.isDone()) {
            connections.add(connection);
        } else {
            connection.close();
        }
        return answer;
    }

    private static PipelineAnswer exchange(List<Request> requests, RespClient connection) {
        ByteArrayOutputStream frames = new ByteArrayOutputStream();
        requests.forEach(
                request -> frames.writeBytes(RespClient.frame(request.words().toArray())));
        try {
            connection.write(frames.toByteArray());
            return PipelineAnswer.of(
                    requests.stream().map(_ -> connection.reply()).toList());
        } catch (UncheckedIOException lost) {
            return PipelineAnswer.NONE;
        }
    }
}
