package io.dotkv.simulation.workload;

import io.dotkv.kernel.Key;
import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.redis.DeletedCollection;
import io.dotkv.simulation.redis.Pipeline;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A client that fills a large collection and deletes it, again and again during the faults. So sweeps outrun short
 * logs, and replicas that were away must delete many rows. In the end none of its rows may be left.
 */
public final class DeletingClient implements CheckedClients {

    private static final int THINK_MILLIS = 3_000;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final DeletedCollection history = new DeletedCollection();
    private CompletableFuture<?> work = CompletableFuture.completedFuture(true);
    private boolean isOver;

    public DeletingClient(ClientPorts ports) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports);
    }

    /**
     * Whether it takes part in a run of the basic workload. It draws no random number for that, and leaves out the
     * small seeds of the tests: a recorded seed keeps its meaning.
     */
    public static boolean takesPart(long seed) {
        return seed > 1_000_000 && seed % 9 == 1;
    }

    @Override
    public void begin() {
        ports.history().commanded(Key.of(DeletedCollection.KEY));
        work = rounds.work(history, THINK_MILLIS, () -> !isOver);
    }

    @Override
    public void end() {
        isOver = true;
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        return work.thenCompose(_ -> rounds.check(
                        history, "SizesFollowElements", "A collection has as many elements as its size says."))
                .thenCompose(_ -> rounds.awaitOtherRegions())
                .thenCompose(_ -> rounds.insist(new Pipeline(0, List.of("DEL " + DeletedCollection.KEY), _ -> {})))
                .thenCompose(_ -> rounds.awaitSweeps());
    }
}
