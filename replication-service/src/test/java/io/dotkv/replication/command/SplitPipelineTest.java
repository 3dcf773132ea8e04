package io.dotkv.replication.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The first letter of a key names its replica. */
class SplitPipelineTest {

    private final List<String> calls = new ArrayList<>();
    private final Set<String> taken = new HashSet<>();
    private final SimulatedTime time = new SimulatedTime(1);
    private String stopsBefore = "";

    @Test
    void allKeysAreLatchedBeforeEachReplicaRunsItsShareInOneCall() {
        assertThat(run("incr a1", "incr b1", "get a2")).containsExactly("incr a1", "incr b1", "get a2");
        assertThat(calls)
                .containsExactly(
                        "TRY_ACQUIRE a1, TRY_ACQUIRE a2",
                        "TRY_ACQUIRE b1",
                        "incr a1, get a2, RELEASE a1, RELEASE a2",
                        "incr b1, RELEASE b1");
    }

    @Test
    void nothingRunsBehindAKeyThatIsNotFree() {
        taken.add("b1");

        assertThat(run("incr a1", "incr b1", "incr a2", "incr a1")).containsExactly("incr a1");
        assertThat(calls).endsWith("RELEASE b1", "RELEASE a2", "incr a1, RELEASE a1");
    }

    @Test
    void theFirstCommandWaitsForItsKeyWithoutHoldingOthers() {
        taken.add("a1");

        assertThat(run("incr a1", "incr b1", "incr a2")).containsExactly("incr a1");
        assertThat(calls).endsWith("RELEASE b1", "incr a1");
    }

    @Test
    void readsBehindTheLastWriteMayBeLeftForLater() {
        stopsBefore = "get a2";

        assertThat(run("incr a1", "get a2", "get b1")).containsExactly("incr a1");
        assertThat(calls).contains("RELEASE a1, RELEASE a2");
    }

    @Test
    void aWriteThatHasRunIsReportedAlthoughAnEarlierCommandHasNot() {
        stopsBefore = "get a2";

        assertThat(run("incr a1", "get a2", "incr b1")).containsExactly("incr a1", "NotApplied", "incr b1");
    }

    @Test
    void aWriteBehindManyReadsIsNotPartOfTheSplit() {
        String[] lines = ("get a,".repeat(40) + "del b").split(",", -1);

        assertThat(CommandSplit.placesOfFirst(
                        CommandCoordinationTest.operation(null, lines).requests(), KeyRequest::key))
                .hasSize(40);
    }

    private List<String> run(String... lines) {
        RunCommands operation = CommandCoordinationTest.operation(null, lines);
        List<NodeId> homes = operation.requests().stream()
                .map(command -> new NodeId(keyOf(command).substring(0, 1)))
                .toList();
        return new SplitPipeline(
                        operation,
                        Lists.transform(homes, home -> new CommandPath.Place(home, ImmutableSet.of())),
                        this::answer,
                        time)
                .start().toCompletableFuture().join().orElseThrow().stream()
                        .map(result -> result instanceof Result.Done
                                ? ((Reply.Status) result.orElseThrow().reply()).text()
                                : result.getClass().getSimpleName())
                        .toList();
    }

    private CompletionStage<Result<List<Result<Executed>>>> answer(CommandSequence sequence) {
        List<? extends KeyRequest> commands = sequence.operation().requests();
        calls.add(commands.stream().map(SplitPipelineTest::lineOf).collect(Collectors.joining(", ")));
        return Result.done(commands.stream()
                .takeWhile(command -> !lineOf(command).equals(stopsBefore))
                .map(command -> !(command instanceof LatchRequest)
                        ? new Reply.Status(lineOf(command))
                        : taken.contains(keyOf(command)) ? Reply.NIL : Reply.of(1))
                .<Result<Executed>>map(reply -> new Result.Done<>(new Executed(reply, Executed.Effect.NONE, 0)))
                .toList());
    }

    private static String lineOf(KeyRequest command) {
        return (command instanceof LatchRequest latch ? latch.action() : ((Command) command).verb()) + " "
                + keyOf(command);
    }

    private static String keyOf(KeyRequest command) {
        return new String(command.key().bytes().array(), StandardCharsets.UTF_8);
    }
}
