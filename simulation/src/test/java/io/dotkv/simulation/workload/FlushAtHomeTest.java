package io.dotkv.simulation.workload;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.PartitionFlush;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.ScanMode;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The homes list and delete the keys of a large database. The cluster is not closed: its sums know no flush. */
@Tag("simulation")
class FlushAtHomeTest {
    private static final long HOLDER = 7;

    /** With this padding, 80 names are too many for one round trip. */
    private static final String PADDING = "x".repeat(1_000);

    private int fullPages;
    private boolean losesAnswer;
    private boolean delaysCall;
    private Supplier<CompletionStage<Outcome<List<Execution>>>> delayed = () -> {
        throw new AssertionError("no call was delayed");
    };

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    @SuppressWarnings("NullAway.Init")
    private RedisSessions sessions;

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void noCoordinatorListsTheKeys(int nodes) {
        start(nodes);
        fill("n1", 5_000, "-of-several-pages");
        run("n1", "SELECT 0;SET other v");

        run("n" + nodes, "FLUSHDB");

        assertThat(fullPages).isZero();
        assertThat(run("n1", "DBSIZE;SELECT 0;DBSIZE")).containsExactly("0", "1");
    }

    @Test
    void aLateCallSparesWhatIsWrittenAfterTheFlush() {
        start(3);
        for (ScriptedNode node : c.nodes()) {
            fill("n1", 80, PADDING);
            delaysCall = true;
            run(node.name(), "FLUSHDB");
            if (!delaysCall) {
                break;
            }
        }
        assertThat(run("n1", "DBSIZE")).containsExactly("0");
        fill("n1", 80, PADDING);

        assertThat(c.await(delayed.get())).isInstanceOf(Outcome.Refused.class);
        assertThat(run("n1", "DBSIZE")).containsExactly("80");
    }

    @Test
    void aLostAnswerComesFromTheReceipt() {
        start(3);
        losesAnswer = true;
        for (ScriptedNode node : c.nodes()) {
            fill("n1", 80, PADDING);
            fullPages = 0;
            run(node.name(), "FLUSHDB");
            assertThat(fullPages).isZero();
            assertThat(run("n1", "DBSIZE")).containsExactly("0");
        }
        assertThat(losesAnswer).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aKeyIsFlushedAlthoughAProgramHasDeletedItAndIsUndone(int nodes) {
        start(nodes);
        run("n1", "SET k v");
        fill("n1", 80, PADDING);
        Key key = DatabaseKeys.stored(2, Key.of("k"));
        inProgram(Command.of(Verbs.DEL, key), new StagedWrites(true));
        // These writes take the undecided delete to the engine.
        fill("n1", 80, PADDING);

        CompletableFuture<PipelineAnswer> flush = send("n1", "FLUSHDB");
        c.pass(SECOND / 5);
        inProgram(new LatchRequest(LatchRequest.Action.RELEASE, key), null);

        assertThat(c.await(flush).isDone()).isTrue();
        assertThat(run("n1", "DBSIZE")).containsExactly("0");
    }

    @Test
    void aNameThatIsTooLongForRedisStays() {
        start(3);
        String name = "k".repeat(Key.MAX_STRICT_BYTES + 1);
        c.node("n1").at(Consistency.ALL).put(name, "v");
        run("n1", "SELECT 0;" + mset(0, 80, PADDING));

        assertThat(run("n1", "SELECT 0;FLUSHDB;DBSIZE")).containsExactly("0");
        assertThat(c.node("n1").get(name)).containsExactly("v");
    }

    @Test
    void theCommandNeedsTheRoleForAllKeysOfItsDatabase() {
        assertThat(RunCommands.accessOf(PartitionFlush.of(DatabaseKeys.stored(2, Bytes.utf8("own:k")))))
                .isEqualTo(Access.Role.READ_WRITE.on(2, Bytes.EMPTY));
    }

    private void start(int nodes) {
        c = SimulatedCluster.of(SimulatedCluster.Setup.of(nodes).with(new FaultHooks() {
            @Override
            public Storage client(NodeId caller, NodeId node, Storage real) {
                return new TamperedStorage(real)
                        .on(Requests.Scan.class, scan -> {
                            fullPages += scan.mode() == ScanMode.WALK && scan.limit() > 500 ? 1 : 0;
                            return real.call(scan);
                        })
                        .on(Requests.Execute.class, call -> execute(real, call));
            }
        }));
        sessions = new RedisSessions(c.clientAt("n1"));
        // The other nodes doubt a home that has only just joined.
        c.pass(35 * SECOND);
    }

    private CompletionStage<Outcome<List<Execution>>> execute(Storage real, Requests.Execute call) {
        boolean mayBeLost =
                call.ticket() != null && PartitionFlush.is(call.requests().getFirst());
        if (mayBeLost && delaysCall) {
            delaysCall = false;
            delayed = () -> real.call(call);
            return CompletableFuture.completedFuture(Outcome.unknown("lost"));
        } else if (mayBeLost && losesAnswer) {
            losesAnswer = false;
            return real.call(call).thenApply(_ -> Outcome.unknown("lost"));
        }
        return real.call(call);
    }

    private void inProgram(KeyRequest request, @Nullable StagedWrites staged) {
        ScriptedNode node = c.node("n1");
        RunCommands step = new RunCommands(
                List.of(request),
                Consistency.QUORUM,
                new CommandId(1, 1),
                HOLDER,
                0,
                staged,
                false,
                node.deadlineNanos());
        assertThat(c.done(node.replication().run(step)).getFirst()).isInstanceOf(Result.Done.class);
    }

    private void fill(String node, int keys, String suffix) {
        for (int first = 0; first < keys; first += 500) {
            run(node, mset(first, Math.min(keys, first + 500), suffix));
        }
    }

    private static String mset(int first, int end, String suffix) {
        return IntStream.range(first, end)
                .mapToObj(number -> " k" + number + suffix + " v")
                .collect(Collectors.joining("", "MSET", ""));
    }

    private List<String> run(String node, String lines) {
        PipelineAnswer answer = c.await(send(node, lines));
        assertThat(answer.isDone()).as("%s", answer).isTrue();
        return answer.words();
    }

    private CompletableFuture<PipelineAnswer> send(String node, String lines) {
        CompletableFuture<PipelineAnswer> answer = new CompletableFuture<>();
        sessions.send(c.clientAt(node), new Pipeline(2, List.of(lines.split(";", -1)), _ -> {}), answer::complete);
        return answer;
    }
}
