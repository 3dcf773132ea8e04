package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What HyperLogLogs, floats, bits and places hold after both sides of a cut have changed them. */
@Tag("simulation")
class MergedValuesTest {

    private static final long SECOND = SimulatedCluster.SECOND;

    private final SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3));
    private final ScriptedNode n1 = c.node("n1");
    private final ScriptedNode n3 = c.node("n3");
    private long commands;

    @Test
    void theChangesOfBothSidesMerge() {
        c.pass(10 * SECOND);
        run(n1, "pfadd seen a", "pfadd deleted a", "pfadd replaced a", "set sum 10.5", "hset small f 1");
        run(n1, "hset large f 1 padding " + "x".repeat(20_000));
        run(n1, "hexpire large 1000 fields 1 f");
        c.pass(SECOND);
        c.cut("n3", "n1", "n2");
        c.pass(20 * SECOND);
        run(n1, "pfadd seen b c", "del deleted", "pfadd replaced b", "incrbyfloat sum 0.1", "incrby mixed 2");
        run(
                n1,
                "hincrbyfloat small f 0.25",
                "hincrbyfloat large f 0.25",
                "geoadd places 13 52 berlin",
                "bitfield bits set u4 0 1");
        c.pass(SECOND);
        run(
                n3,
                "pfadd seen c d",
                "pfadd deleted b",
                "set replaced text",
                "incrbyfloat sum 0.2",
                "incrbyfloat mixed 0.5");
        run(
                n3,
                "hincrbyfloat small f 0.25",
                "hincrbyfloat large f -3",
                "geoadd places 2 49 paris",
                "bitfield bits set u4 4 1");
        assertThat(run(n3, "pfcount seen", "get sum")).containsExactly(Reply.of(3), Reply.text("10.7"));
        c.heal();
        c.pass(30 * SECOND);

        for (ScriptedNode node : c.nodes()) {
            assertThat(run(node, "pfcount seen", "pfcount deleted", "zcard places", "bitpos bits 1"))
                    .containsExactly(Reply.of(4), Reply.of(2), Reply.of(2), Reply.of(7));
            assertThat(run(node, "get replaced", "get sum", "get mixed", "hget small f", "hget large f"))
                    .isEqualTo(Stream.of("text", "10.8", "2.5", "1.5", "-1.75")
                            .map(Reply::text)
                            .toList());
        }
        assertThat(n1.at(Consistency.ALL).content("sum").values()).containsExactly(Bytes.utf8("10.8"));
        assertThat(run(n3, "pfadd seen e", "pfcount seen")).endsWith(Reply.of(5));
        assertThat(n1.at(Consistency.ALL).content("seen").values()).hasSize(1);
    }

    private List<Reply> run(ScriptedNode node, String... lines) {
        return Stream.of(lines)
                .map(line -> run(node, List.of(line.split(" ", -1))))
                .toList();
    }

    private Reply run(ScriptedNode node, List<String> words) {
        Command command = Command.of(
                Verbs.named(words.getFirst()),
                Key.of(words.get(1)),
                words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
        RunCommands one = new RunCommands(
                List.of(command), Consistency.ONE, new CommandId(1, ++commands), 0, false, node.deadlineNanos());
        return c.done(node.replication().run(one)).getFirst().orElseThrow().reply();
    }
}
