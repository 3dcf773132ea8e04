package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A consumer group has acknowledged the entries up to 50. It delivers the entry 51 in a read whose answer is lost, and
 * the entry 52 in another one. Then the replica that has run both reads is lost.
 */
@Tag("simulation")
class LostDeliveryTest {

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.of(4);

    private Consistency level = Consistency.QUORUM;
    private long runs;

    /** @param other a replica that is left */
    private record Loss(ScriptedNode lost, ScriptedNode other, CompletionStage<Result<List<Result<Executed>>>> first) {}

    @Test
    void theReaderGetsItsEntryFromTheNextHome() {
        Loss loss = loseAnAnswer();

        assertThat(ids(run(loss.other, ".xpending g - + 10"))).containsExactly("51-0", "52-0");
        assertThat(ids(wordsOf(loss.first))).containsExactly("51-0");
        assertThat(run(loss.other, ".xready g >")).containsExactly("0");
    }

    @Test
    void withoutAnEpochTheNextReadDeliversTheEntryAgain() {
        assertDeliveredAgain(loseADelivery().other);
    }

    @Test
    void soDoesAReadAfterTheLostNodeWasRemoved() {
        Loss loss = loseADelivery();
        loss.other.remove(loss.lost);
        cluster.heal();
        cluster.settle();

        assertDeliveredAgain(loss.other);
    }

    @Test
    void aTrimUpToTheLowestPendingIdSparesTheEntry() {
        Loss loss = loseADelivery();
        run(loss.other, ".xtrim 0 minid 52");

        assertDeliveredAgain(loss.other);
    }

    /** At {@code ONE}, the coordinator sends the changes of a read, so those of the first reach no other replica. */
    private Loss loseADelivery() {
        level = Consistency.ONE;
        Loss loss = loseAnAnswer();
        assertThat(ids(run(loss.other, ".xpending g - + 10"))).containsExactly("52-0");
        return loss;
    }

    private void assertDeliveredAgain(ScriptedNode node) {
        assertThat(run(node, ".xready g >")).containsExactly("1");
        List<String> again = ids(run(node, ".xreadgroup g c > 100"));
        assertThat(again).contains("51-0").doesNotContain("52-0").hasSizeLessThan(10);
        again.forEach(id -> run(node, "xack g " + id));
        assertThat(run(node, ".xready g >")).containsExactly("0");
    }

    private Loss loseAnAnswer() {
        cluster.commanded("k");
        cluster.pass(40 * SECOND);
        List<String> holders = cluster.holdersOf("k");
        ScriptedNode caller = cluster.nodes().stream()
                .filter(node -> !holders.contains(node.name()))
                .findFirst()
                .orElseThrow();
        run(caller, ".xgroup-create g 0 mkstream");
        IntStream.rangeClosed(1, 52).forEach(id -> run(caller, "xadd " + id + " f v"));
        ids(run(caller, ".xreadgroup g c > 50")).forEach(id -> run(caller, "xack g " + id));
        cluster.pass(SECOND);
        int writer = cluster.node(holders.getFirst())
                .row("k")
                .leaves()
                .getFirst()
                .dot()
                .actor()
                .node();
        ScriptedNode lost = cluster.node(caller.agreed().members().stream()
                .filter(member -> member.number() == writer)
                .findFirst()
                .orElseThrow()
                .node()
                .name());
        ScriptedNode other = cluster.node(holders.get(holders.getFirst().equals(lost.name()) ? 1 : 0));

        cluster.cutOneWay(lost.name(), caller.name());
        var first = caller.replication().run(request(".xreadgroup g c > 1", caller));
        cluster.pass(20 * MILLI);
        var _ = other.replication().run(request(".xreadgroup g c > 1", other));
        cluster.pass(20 * MILLI);
        lost.kill();
        cluster.disconnect(lost.name(), caller.name());
        cluster.pass(10 * SECOND);
        return new Loss(lost, other, first);
    }

    private static List<String> ids(List<String> words) {
        return words.stream().filter(word -> word.endsWith("-0")).toList();
    }

    /** A line has a verb, and the words after the key. Returns the words of the reply. */
    private List<String> run(ScriptedNode node, String line) {
        return wordsOf(node.replication().run(request(line, node)));
    }

    private List<String> wordsOf(CompletionStage<Result<List<Result<Executed>>>> answer) {
        return PipelineAnswer.of(
                        List.of(cluster.done(answer).getFirst().orElseThrow().reply()))
                .words();
    }

    private RunCommands request(String line, ScriptedNode node) {
        String[] words = line.split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                Key.of("k"),
                Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        return new RunCommands(List.of(command), level, new CommandId(++runs, 0), 0, false, node.deadlineNanos());
    }
}
