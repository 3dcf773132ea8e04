package io.dotkv.simulation.workload;

import com.google.common.collect.Iterators;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.machine.SimulatedClock;
import io.dotkv.simulation.machine.SimulatedNode;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends the commands of histories to the Redis sessions of the nodes, and checks what is left of them. */
final class CommandRounds {

    private static final int SWEEP_SECONDS = 90;
    private static final int UNDO_SECONDS = 15;
    private static final int CROSSING_SECONDS = 3;

    private final ClientPorts ports;
    private final RedisSessions sessions;

    CommandRounds(ClientPorts ports) {
        this(ports, new RedisSessions(ports));
    }

    CommandRounds(ClientPorts ports, RedisSessions sessions) {
        this.ports = ports;
        this.sessions = sessions;
    }

    /** The same sessions, of which only those of one region are called, if there are regions. */
    CommandRounds inOneRegion() {
        return new CommandRounds(ports.inOneRegion(), sessions);
    }

    /** The same sessions, of which only those of one node are called. */
    CommandRounds at(SimulatedNode node) {
        return new CommandRounds(ports.at(node), sessions);
    }

    /** See {@link RedisSessions#sweepPops}. */
    void sweepPops() {
        sessions.sweepPops();
    }

    /** Waits for the time within which the elements of a failed node's pops return. */
    CompletableFuture<?> awaitUndonePops() {
        long endNanos = ports.nowNanos() + UNDO_SECONDS * 1_000 * ClientPorts.MILLI;
        return repeat(1_000, next -> next.accept(ports.nowNanos() < endNanos));
    }

    /** Former members start and stop again for ever, which is a fault for the transactions that they run. */
    void useOnly(Set<NodeId> members) {
        sessions.useOnly(members);
    }

    CompletableFuture<?> work(CommandHistory history, int thinkMillis, BooleanSupplier goesOn) {
        return send(history::next, thinkMillis, goesOn);
    }

    /** Sends the pipelines of one client, each after the answer to the one before. */
    CompletableFuture<?> send(Function<RandomSource, Pipeline> client, int thinkMillis, BooleanSupplier goesOn) {
        return repeat(thinkMillis, next -> {
            if (!goesOn.getAsBoolean()) {
                next.accept(false);
                return;
            }
            Pipeline pipeline = client.apply(ports.random());
            sessions.send(ports, pipeline, answer -> {
                pipeline.ended().accept(answer);
                next.accept(true);
            });
        });
    }

    /** Lets so many clients make so many calls each, in quick succession, when no fault is left. */
    CompletableFuture<?> workCalmly(CommandHistory history, int clients, int callsOfClient) {
        return all(IntStream.range(0, clients).mapToObj(_ -> {
            Iterator<Integer> calls = IntStream.range(0, callsOfClient).iterator();
            return work(history, 5, () -> Iterators.advance(calls, 1) == 1);
        }));
    }

    /** Runs a step after each pause, while it says that there is to be another. */
    private CompletableFuture<Void> repeat(int pauseMillis, Consumer<Consumer<Boolean>> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        repeat(pauseMillis, step, done);
        return done;
    }

    private void repeat(int pauseMillis, Consumer<Consumer<Boolean>> step, CompletableFuture<Void> done) {
        ports.within(
                pauseMillis,
                () -> step.accept(isAgain -> {
                    if (isAgain) {
                        repeat(pauseMillis, step, done);
                    } else {
                        done.complete(null);
                    }
                }));
    }

    CompletableFuture<?> check(CommandHistory history, String invariant, String sentence) {
        return all(history.lastReads().stream().map(this::insist))
                .thenRun(() -> history.violation().ifPresent(how -> ports.violated(invariant, sentence, how)));
    }

    /** Sends it until a member does it. */
    CompletableFuture<?> insist(Pipeline pipeline) {
        return repeat(
                300,
                next -> sessions.send(ports, pipeline, answer -> {
                    if (answer.isDone()) {
                        pipeline.ended().accept(answer);
                    }
                    next.accept(!answer.isDone());
                }));
    }

    /** The last reads of a history can write too, and a delete in another region would miss what is on its way. */
    CompletableFuture<?> awaitOtherRegions() {
        long endNanos = ports.nowNanos() + CROSSING_SECONDS * 1_000 * ClientPorts.MILLI;
        return ports.place().regions().isEmpty()
                ? CompletableFuture.completedFuture(true)
                : repeat(1_000, next -> next.accept(ports.nowNanos() < endNanos));
    }

    /** Waits until no member has a row of the collections that commands have written. */
    CompletableFuture<?> awaitSweeps() {
        setClocksAlike();
        long endNanos = ports.nowNanos() + SWEEP_SECONDS * 1_000 * ClientPorts.MILLI;
        return repeat(4_000, next -> {
            List<String> left = new ArrayList<>();
            Stream<SimulatedNode> members = ports.nodes().stream().filter(node -> node.isUp() && node.isMember());
            var _ = all(members.map(node -> findRows(node, left))).thenRun(() -> {
                if (!left.isEmpty() && ports.nowNanos() > endNanos) {
                    ports.violated(
                            "DeletedCollectionsLeaveNothing",
                            "The rows of a deleted collection are freed.",
                            "there are still " + left);
                }
                next.accept(!left.isEmpty());
            });
        });
    }

    /** An expired collection is freed only when its time has passed for a majority, and clocks may be an hour apart. */
    void setClocksAlike() {
        List<SimulatedClock> clocks =
                ports.nodes().stream().map(SimulatedNode::clock).toList();
        long latestMillis = clocks.stream()
                .mapToLong(SimulatedClock::highestWallMillis)
                .max()
                .orElseThrow();
        clocks.forEach(clock -> clock.jump(latestMillis - clock.wallMillis()));
    }

    private CompletableFuture<?> findRows(SimulatedNode node, List<String> left) {
        long deadlineNanos = node.clock().monotonicNanos() + 10_000 * ClientPorts.MILLI;
        return all(node.clocks().orElse(List.of()).stream()
                .map(clock -> node.storage()
                        .call(new Requests.Scan(
                                0, Bytes.EMPTY, ElementRows.PREFIX, 10_000, Set.of(clock.partition()), deadlineNanos))
                        .thenAccept(outcome -> {
                            if (!(outcome instanceof Outcome.Done<RowPage>(RowPage page))
                                    || page.rows().stream().anyMatch(row -> isDeleted(row.key()))) {
                                left.add("rows of partition " + clock.partition() + " at " + node.id());
                            }
                        })
                        .toCompletableFuture()));
    }

    private boolean isDeleted(Key row) {
        ElementRows collection = ElementRows.of(row);
        return collection != null && ports.history().isCommanded(collection.owner());
    }

    static CompletableFuture<Void> all(Stream<CompletableFuture<?>> stages) {
        return CompletableFuture.allOf(stages.toArray(CompletableFuture<?>[]::new));
    }

    /** See {@link RedisSessions#hadOneHomeSince}. */
    LongPredicate hadOneHomeSince(List<String> keys) {
        return sessions.hadOneHomeSince(keys);
    }
}
