package io.dotkv.simulation.workload;

import io.dotkv.simulation.history.FinalState;
import io.dotkv.simulation.queue.JobHistory;
import io.dotkv.simulation.queue.MarkHistory;
import io.dotkv.simulation.redis.CommandHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/**
 * Clients of job queues. During the faults, two queues in database 0 must lose no job: one whose keys have a {@code
 * {tag}}, and one whose keys have none. With a home, their programs and those of a {@link MarkHistory} must be whole. A
 * queue in database 1 must also be atomic. So must a last queue in database 0, which is used without faults, and in one
 * region if there are regions.
 */
public final class JobClients implements CheckedClients {

    private static final int CLIENTS_OF_QUEUE = 4;
    private static final int CALM_CLIENTS = 6;
    private static final int CALLS_OF_CALM_CLIENT = 12;
    /** So many jobs make a list too large for the row of its key. */
    private static final int MANY = 80;
    /** If so many keys with the prefix of a queue have one home, all of its keys have. */
    private static final int SAMPLED_KEYS = 40;

    private final ClientPorts ports;
    private final CommandRounds rounds;
    private final List<CommandHistory> available;
    private final CommandHistory strict;
    private final CommandHistory marks;
    private final boolean losesRegion;
    private final List<CompletableFuture<?>> clients = new ArrayList<>();
    private boolean isOver;

    /**
     * @param losesDisks whether what a replica has stored can be lost
     * @param losesRegion whether all replicas of a region can be lost, after others have got a part of a program
     */
    public JobClients(ClientPorts ports, boolean losesDisks, boolean losesRegion) {
        this.ports = ports;
        this.rounds = new CommandRounds(ports);
        this.losesRegion = losesRegion;
        LongPredicate hadOneHome = rounds.hadOneHomeSince(MarkHistory.KEYS);
        this.marks =
                new MarkHistory(ports.history(), hadOneHome.and(_ -> !losesRegion), hadOneHome.and(_ -> !losesDisks));
        // Workers block only on a short queue, so most runs add few jobs at once.
        int mostAtOnce = ports.random().nextInt(4) == 0 ? MANY : 2;
        this.available = List.of(queue(0, "{mail}", false, mostAtOnce), queue(0, "mail:", false, mostAtOnce));
        this.strict = queue(1, "{strict}", true, 2);
    }

    private CommandHistory queue(int database, String prefix, boolean isAtomic, int mostAtOnce) {
        List<String> sample =
                IntStream.range(0, SAMPLED_KEYS).mapToObj(at -> prefix + at).toList();
        return new JobHistory(
                new JobHistory.Settings(database, prefix, isAtomic, ports.hasOneOrder(), mostAtOnce),
                ports.history(),
                rounds.hadOneHomeSince(sample).and(_ -> !losesRegion));
    }

    @Override
    public void begin() {
        rounds.sweepPops();
        int thinkMillis = 100 << ports.random().nextInt(4);
        for (int client = 0; client < CLIENTS_OF_QUEUE; client++) {
            available.forEach(queue -> clients.add(rounds.work(queue, thinkMillis, () -> !isOver)));
            clients.add(rounds.work(strict, 2 * thinkMillis, () -> !isOver));
            clients.add(rounds.work(marks, thinkMillis, () -> !isOver));
        }
    }

    @Override
    public void end() {
        isOver = true;
        // A replica removes an expired lock only when its own clock agrees.
        rounds.setClocksAlike();
    }

    @Override
    public CompletableFuture<?> finish(FinalState rest) {
        rounds.useOnly(rest.views().keySet());
        CommandRounds near = rounds.inOneRegion();
        CommandHistory calm = queue(0, "{calm}", true, 2);
        return CommandRounds.all(clients.stream())
                .thenCompose(_ -> rounds.awaitUndonePops())
                .thenCompose(_ -> CommandRounds.all(available.stream()
                        .map(queue -> rounds.check(
                                queue, "JobsSurvive", "Database 0 loses no acknowledged job, and invents none."))))
                .thenCompose(_ -> rounds.check(
                        marks,
                        "ProgramsAreWhole",
                        "With a home, a transaction or script is whole or absent, and a pipeline leaves a prefix."))
                .thenCompose(_ -> rounds.check(
                        strict, "StrictJobsMoveAtomically", "Database 1 loses no job, and moves each atomically."))
                .thenCompose(_ -> near.workCalmly(calm, CALM_CLIENTS, CALLS_OF_CALM_CLIENT))
                .thenCompose(_ -> near.check(
                        calm, "CalmJobsMoveAtomically", "Without faults, database 0 moves each job atomically."));
    }
}
