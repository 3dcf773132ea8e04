package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.scenario.ProgramClient.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Programs whose two keys have different homes. They run at a third node. */
@Tag("simulation")
class ProgramPartsTest {

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** The writes of a program take effect at once. */
        NOT_STAGED,
        /** They also take no latches. */
        NOT_LATCHED,
        /** Each part commits without a look at the other homes, or at any epoch. */
        BLIND_COMMIT,
        /** A script gets no plan of a removal, and so removes at once. */
        NO_PLAN
    }

    private Planted planted = Planted.NOTHING;
    private String losesCommits = "";

    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(5).with(new FaultHooks() {
                @Override
                public Storage storage(NodeId node, Storage real) {
                    return new TamperedStorage(real)
                            .on(
                                    BatchCall.CommitProgram.class,
                                    call -> node.name().equals(losesCommits)
                                            ? CompletableFuture.completedFuture(Outcome.unknown("it was lost"))
                                            : real.call(call));
                }
            }));

    private final String a = "a";
    private final String b = IntStream.range(0, 99)
            .mapToObj(number -> "b" + number)
            .filter(key -> !homeOf(key).equals(homeOf(a)))
            .findFirst()
            .orElseThrow();
    private final List<String> both = List.of(a, b);
    private final List<ScriptedNode> others = c.nodes().stream()
            .filter(node -> !List.of(homeOf(a), homeOf(b)).contains(node.name()))
            .toList();
    private final ProgramClient client = new ProgramClient(others.getFirst(), Tampered::new);
    private final ProgramClient observer = new ProgramClient(others.getLast(), UnaryOperator.identity());
    private final CompletableFuture<Reply> resumed = new CompletableFuture<>();

    ProgramPartsTest() {
        c.commanded(a, b);
        c.pass(35 * SECOND);
    }

    private final class Tampered implements ClientApi {
        private final ClientApi real;

        Tampered(ClientApi real) {
            this.real = real;
        }

        @Override
        @SuppressWarnings("unchecked") // Each operation is replaced by others of its own kind.
        public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
            if (operation instanceof CommitCommands commit && planted == Planted.BLIND_COMMIT) {
                return commit.staged().parts().stream()
                        .map(part -> real.execute(context, (Operation<R>) alone(part, commit)))
                        .reduce((some, more) -> some.thenCompose(_ -> more))
                        .orElseThrow();
            }
            return real.execute(
                    context, operation instanceof RunCommands run ? (Operation<R>) tampered(run) : operation);
        }
    }

    private static CommitCommands alone(List<StagedWrites.Write> part, CommitCommands commit) {
        StagedWrites staged = new StagedWrites(false);
        part.forEach(staged::add);
        return new CommitCommands(staged, commit.level(), commit.holder(), commit.deadlineNanos(), new ProgramEpochs());
    }

    private RunCommands tampered(RunCommands run) {
        return new RunCommands(
                run.requests().stream().map(this::insteadOf).toList(),
                run.level(),
                run.id(),
                planted == Planted.NOT_LATCHED && run.staged() != null ? 0 : run.holder(),
                run.instantMillis(),
                planted == Planted.NOT_STAGED || planted == Planted.NOT_LATCHED ? null : run.staged(),
                run.mayBeRetry(),
                run.isRetry(),
                run.deadlineNanos(),
                run.epochs(),
                true);
    }

    private KeyRequest insteadOf(KeyRequest request) {
        if (planted == Planted.NOT_LATCHED && request instanceof LatchRequest latch) {
            return new LatchRequest(latch.action(), Key.of("unused"));
        }
        return planted == Planted.NO_PLAN
                        && request instanceof Command command
                        && command.verb().name().equals(".plan")
                ? Command.of(Verbs.named("lindex"), command.key(), Bytes.utf8("99"))
                : request;
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NOT_STAGED"})
    void aCrashBeforeTheFirstCommitLeavesNothing(Planted fault) {
        planted = fault;
        var _ = paused(each("incr"));

        others.getFirst().kill();

        assertThat(observed("exists")).containsOnly(Reply.of(fault == Planted.NOTHING ? 0 : 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NOT_STAGED"})
    void aLimitUndoesAllParts(Planted fault) {
        planted = fault;

        Reply reply = c.await(client.script(
                both,
                keyspace -> call(keyspace, each("incr"))
                        .whenComplete((_, _) -> keyspace.undoIfPossible("ERR out of time"))));

        assertThat(reply).asString().contains("out of time");
        assertThat(observed("exists")).containsOnly(Reply.of(fault == Planted.NOTHING ? 0 : 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NOT_STAGED"})
    void aScriptThatGivesWayInADeadlockWritesOnce(Planted fault) {
        planted = fault;
        ProgramClient rival = new ProgramClient(others.get(1), Tampered::new);

        List<CompletionStage<Reply>> scripts = List.of(crossing(client, a, b), crossing(rival, b, a));

        assertThat(scripts.stream().map(c::await)).hasOnlyElementsOfType(Reply.Int.class);
        assertThat(observed("get").stream().allMatch(Reply.text("2")::equals)).isEqualTo(fault == Planted.NOTHING);
    }

    private static CompletionStage<Reply> crossing(ProgramClient from, String named, String other) {
        return from.script(
                List.of(named),
                keyspace -> call(keyspace, List.of("incr " + named))
                        .thenCompose(reply -> from.after(50 * MILLI, reply))
                        .thenCompose(_ -> call(keyspace, List.of("incr " + other))));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "BLIND_COMMIT"})
    void noPartCommitsIfTheHomeOfAnotherIsGone(Planted fault) {
        planted = fault;
        CompletionStage<Reply> script = paused(each("incr"));
        c.node(homeOf(b)).kill();
        c.pass(10 * MILLI);

        resumed.complete(Reply.OK);
        c.await(script);

        List<Reply> values = observed("get");
        assertThat(values.getFirst().equals(values.getLast())).isEqualTo(fault == Planted.NOTHING);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "BLIND_COMMIT"})
    void aScriptRunsAgainIfAHomeAtWhichItHasOnlyReadWasReplaced(Planted fault) {
        planted = fault;
        CompletionStage<Reply> script = paused(List.of("incr " + a, "get " + b));
        c.node(homeOf(b)).kill();
        assertThat(c.await(observer.pipeline(List.of("set " + b + " new")))).containsExactly(Reply.OK);

        resumed.complete(Reply.OK);

        assertThat(c.await(script)).isEqualTo(fault == Planted.NOTHING ? Reply.text("new") : Reply.NIL);
        assertThat(observed("get")).startsWith(Reply.text("1"));
    }

    /** A script that names one key begins as one part, which removes at once. So it has to run again. */
    @ParameterizedTest
    @CsvSource({"1, NOTHING", "2, NOTHING", "1, NO_PLAN", "2, NO_PLAN"})
    void aJobStaysInItsQueueIfThePartThatAddsItElsewhereIsLost(int namedKeys, Planted fault) {
        planted = fault;
        c.await(observer.pipeline(List.of("rpush " + a + " job")));
        losesCommits = homeOf(b);

        Reply reply = c.await(client.script(
                both.subList(0, namedKeys), keyspace -> call(keyspace, List.of("lpop " + a, "rpush " + b + " job"))));

        assertThat(reply).asString().contains(fault == Planted.NOTHING ? "TRYAGAIN" : "UNKNOWN");
        assertThat(observed("llen")).containsExactly(Reply.of(fault == Planted.NOTHING ? 1 : 0), Reply.of(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NOT_LATCHED"})
    void nobodySeesHalfATransaction(Planted fault) {
        planted = fault;
        var _ = client.transaction(
                both,
                keyspace -> call(keyspace, List.of("incr " + a))
                        .thenCompose(reply -> client.after(500 * MILLI, reply))
                        .thenCompose(_ -> call(keyspace, List.of("incr " + b))));
        c.pass(200 * MILLI);

        assertThat(observed("exists")).containsExactly(Reply.of(1), Reply.of(fault == Planted.NOTHING ? 1 : 0));
    }

    /** Returns when a script has called these commands. It gives their last reply when it is resumed. */
    private CompletionStage<Reply> paused(List<String> lines) {
        CompletableFuture<Reply> called = new CompletableFuture<>();
        CompletionStage<Reply> script = client.script(
                both,
                keyspace -> call(keyspace, lines).thenCompose(last -> {
                    called.complete(last);
                    return resumed.thenApply(_ -> last);
                }));
        c.await(called);
        return script;
    }

    private List<String> each(String verb) {
        return both.stream().map(key -> verb + " " + key).toList();
    }

    private List<Reply> observed(String verb) {
        return c.await(observer.pipeline(each(verb)));
    }

    private String homeOf(String key) {
        return c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.DEFAULT, 0, List.of(Bytes.utf8(key)))
                .orElseThrow()
                .name();
    }
}
