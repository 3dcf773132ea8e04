package io.dotkv.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.replication.CountingNodes.Cost;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.storage.api.strict.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Bounds the costs of a request that do not depend on the machine, summed over three nodes: at {@code QUORUM}, with
 * values of 1 KiB, keys that were written before, and one request at a time.
 *
 * <p>The bounds of allocation are a fifth above the figures without escape analysis, which only the optimizing compiler
 * has. Each test prints its figures. Lower a bound when a change lowers its figure.
 */
class RequestCostTest {
    private static final int KEYS = 100;
    private static final Bytes VALUE = Bytes.wrap(new byte[1024]);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final RequestContext CLIENT =
            new RequestContext(Principal.ANONYMOUS, () -> "client", "rpc", "rpc", TraceContext.NONE);

    private final CountingNodes nodes = new CountingNodes();
    private final ProgramEpochs epochs = new ProgramEpochs();
    private IntUnaryOperator nodeOf = request -> request;

    RequestCostTest() {
        // No replica is suspected of lagging any more.
        nodes.time().runFor(40 * SECOND);
    }

    @Test
    void aPutReadsOnlyItsNameAndWritesOneRowAtEachNode() {
        assertCost("put", this::put, new Cost(3, 9, 3_600, 2, 18_000));
    }

    @Test
    void aGetReadsTwoRowsAndWritesNothing() {
        run(requests(0, this::put));
        assertCost(
                "get",
                number -> new Operation.Read(key(number), Consistency.QUORUM, deadline()),
                new Cost(2, 0, 0, 1, 7_600));
    }

    @Test
    void aStrictPutTakesOneRoundOfProposalAndAcceptance() {
        assertCost(
                "strict put",
                number -> new StrictOperation.Transact(
                        Transaction.of(new Transaction.Put(key(number).bytes(), VALUE, 0)),
                        List.of(),
                        id(number),
                        deadline()),
                new Cost(1, 6, 3_750, 2.7, 33_000));
    }

    /** Each node stores the record of the batch, and then the row and its event. */
    @Test
    void aSetAtTheHomeHasNoNameAndWaitsForOneSync() {
        nodeOf = _ -> 0;
        assertCost("SET at the home", number -> sets(number, 1, 0, null), new Cost(0, 9, 6_700, 2.1, 39_000));
        assertThat(syncsInARow(List.of(sets(0, 1, 0, null)))).isEqualTo(1);
    }

    @Test
    void aSetAtAnotherNodeMakesOneCallToTheHome() {
        nodeOf = request -> 1 + request % 2;
        assertCost("SET at another node", number -> sets(number, 1, 0, null), new Cost(0, 9, 6_800, 3.1, 40_000));
    }

    @Test
    void tenWritesOfAPipelineOrTransactionWaitForOneSync() {
        run(List.of(sets(0, 1, 0, null)));
        assertThat(syncsInARow(List.of(sets(10, 10, 0, null)))).isEqualTo(1);
        assertThat(syncsInARow(List.of(sets(20, 10, 7, null)))).isEqualTo(1);
    }

    @Test
    void theWritesOfAScriptWaitForNoSyncAndItsCommitForTwoWrites() {
        run(List.of(sets(0, 1, 0, null)));
        StagedWrites staged = new StagedWrites(false);

        assertThat(syncsInARow(IntStream.range(0, 10)
                        .mapToObj(number -> sets(number, 1, 7, staged))
                        .toList()))
                .isZero();
        assertThat(staged.all()).hasSize(10);
        assertThat(syncsInARow(List.of(new CommitCommands(staged, Consistency.QUORUM, 7, deadline(), epochs))))
                .isEqualTo(2);
    }

    @Test
    void fiftyClientsOnOneListShareTheirCallsToTheReplicas() {
        run(List.of(sets(0, 1, 0, null)));
        Cost before = nodes.cost();
        List<CompletableFuture<?>> pushes = new ArrayList<>();
        for (int number = 0; number < 500; number++) {
            var _ = nodes.time()
                    .runUntil(
                            () -> pushes.stream().filter(push -> !push.isDone()).count() < 50, SECOND);
            RunCommands push = new RunCommands(
                    List.of(Command.of(Verbs.LPUSH, Key.of("list"), VALUE)),
                    Consistency.QUORUM,
                    new CommandId(1, number),
                    0,
                    false,
                    deadline());
            pushes.add(nodes.api(0)
                    .execute(CLIENT, push)
                    .thenApply(result -> result.orElseThrow().getFirst().orElseThrow())
                    .toCompletableFuture());
        }
        nodes.time().runFor(SECOND / 10);

        assertThat(pushes).allSatisfy(push -> assertThat(push).isCompleted());
        assertThat(nodes.cost().since(before, pushes.size()).calls()).isLessThanOrEqualTo(0.15);
    }

    @Test
    void theHomeRunsAllCommands() {
        StagedWrites staged = new StagedWrites(false);
        run(List.of(sets(0, KEYS, 7, staged)));

        assertThat(staged.all())
                .hasSize(KEYS)
                .extracting(write -> write.origin().name())
                .containsOnly("a");
    }

    /** Only syncs take time here. */
    private long syncsInARow(List<? extends Operation<?>> steps) {
        nodes.time().runFor(SECOND / 100);
        long beganNanos = nodes.time().monotonicNanos();
        for (Operation<?> step : steps) {
            CompletableFuture<? extends Result<?>> result =
                    nodes.api(0).execute(CLIENT, step).toCompletableFuture();
            var _ = nodes.time().runUntil(result::isDone, SECOND);
            Object value = result.join().orElseThrow();
            if (step instanceof RunCommands run) {
                assertThat((List<?>) value).hasSameSizeAs(run.requests()).allMatch(Result.Done.class::isInstance);
            }
        }
        return (nodes.time().monotonicNanos() - beganNanos) / CountingNodes.SYNC_NANOS;
    }

    private RunCommands sets(int from, int count, long holder, @Nullable StagedWrites staged) {
        List<Command> commands = IntStream.range(from, from + count)
                .mapToObj(number -> Command.of(Verbs.named("set"), key(number), VALUE))
                .toList();
        return new RunCommands(
                commands,
                Consistency.QUORUM,
                new CommandId(from, 0),
                holder,
                0,
                staged,
                false,
                false,
                deadline(),
                staged == null ? null : epochs,
                true);
    }

    private Operation<?> put(int number) {
        return new Operation.Write(
                key(number), Optional.of(VALUE), Optional.empty(), Consistency.QUORUM, id(number), deadline());
    }

    private static Key key(int number) {
        return Key.of("key:" + (100_000_000_000L + number % KEYS));
    }

    private static String id(int number) {
        return new UUID(number, number).toString();
    }

    private long deadline() {
        return nodes.time().monotonicNanos() + 5 * SECOND;
    }

    /** One for each key. */
    private static List<Operation<?>> requests(int round, IntFunction<Operation<?>> request) {
        return IntStream.range(round * KEYS, (round + 1) * KEYS)
                .<Operation<?>>mapToObj(request)
                .toList();
    }

    private void run(List<Operation<?>> requests) {
        for (int index = 0; index < requests.size(); index++) {
            CompletableFuture<? extends Result<?>> result = nodes.api(nodeOf.applyAsInt(index))
                    .execute(CLIENT, requests.get(index))
                    .toCompletableFuture();
            var _ = nodes.time().runUntil(result::isDone, 10 * SECOND);
            if (!(result.getNow(null) instanceof Result.Done)) {
                throw new AssertionError(result.getNow(null));
            }
            // The third replica confirms.
            nodes.time().runFor(SECOND / 10_000);
        }
    }

    /** Of several rounds the one that allocates least counts: in the others classes are loaded, or timers are due. */
    private void assertCost(String name, IntFunction<Operation<?>> request, Cost most) {
        run(requests(1, request));
        Cost cost = IntStream.range(2, 6)
                .mapToObj(round -> costOf(requests(round, request)))
                .reduce((one, other) -> one.allocatedBytes() <= other.allocatedBytes() ? one : other)
                .orElseThrow();
        System.out.println(name + ": " + cost);
        assertThat(cost.reads()).as("reads of engines").isLessThanOrEqualTo(most.reads());
        assertThat(cost.entries()).as("entries written").isLessThanOrEqualTo(most.entries());
        assertThat(cost.writtenBytes()).as("bytes written").isLessThanOrEqualTo(most.writtenBytes());
        assertThat(cost.calls()).as("calls to other nodes").isBetween(1.0, most.calls());
        assertThat(cost.allocatedBytes()).as("bytes allocated").isLessThanOrEqualTo(most.allocatedBytes());
    }

    private Cost costOf(List<Operation<?>> requests) {
        Cost before = nodes.cost();
        run(requests);
        return nodes.cost().since(before, requests.size());
    }
}
