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
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What WATCH compares is another after a key was created and deleted, by whatever way and at whichever replica. */
@Tag("simulation")
class UndoneChangesTest extends ThreeNodes {

    private static final Bytes KEY = Bytes.utf8("k");
    private static final Key ROW = KeySpace.KEYS.row(KEY);

    private long runs;

    @Test
    void writesThatAreNoCommandsChangeItOnlyForTheirKey() {
        Reply watched = version(n1);
        for (int other = 0; other < 20; other++) {
            n2.put("other" + other, "v");
        }
        c.settle();
        assertThat(version(n2)).isEqualTo(watched);

        createAndDelete(n3);
        assertThat(version(n1)).isNotEqualTo(watched);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void aReplicaThatWasCutOffHidesNoChange(String name) {
        ScriptedNode other = c.node(name.equals("n1") ? "n2" : "n1");
        Reply watched = version(other);
        List<Long> stamps = stamps(other);
        isolate(c.node(name));
        c.pass(20 * SimulatedCluster.SECOND);
        createAndDelete(other);
        assertThat(version(other)).isNotEqualTo(watched);

        c.heal();
        for (int look = 0; look < 100; look++) {
            c.pass(100 * SimulatedCluster.MILLI);
            assertThat(version(other)).isNotEqualTo(watched);
        }
        assertThat(stamps(other)).hasSize(1).isNotEqualTo(stamps);
    }

    private void createAndDelete(ScriptedNode node) {
        node.put("k", "v");
        node.delete("k");
        for (Transaction.Change change : List.of(new Transaction.Put(KEY, KEY, 0), new Transaction.Delete(KEY))) {
            c.done(node.replication().strict().write(ROW, Transaction.of(change), node.deadlineNanos()));
        }
    }

    private Reply version(ScriptedNode node) {
        List<Command> commands = List.of(new Command(Verbs.VERSION, new Key(KEY), List.of()));
        CommandId id = new CommandId(++runs << 32, 0);
        return c.done(node.replication()
                        .run(new RunCommands(commands, Consistency.QUORUM, id, 0, false, node.deadlineNanos())))
                .getFirst()
                .orElseThrow()
                .reply();
    }

    private List<Long> stamps(ScriptedNode node) {
        Transaction read = StrictOperation.Transact.stampsOf(List.of(KEY), 0).transaction();
        return c.done(node.replication().strict().stamp(ROW, read, node.deadlineNanos()))
                .stamps();
    }
}
