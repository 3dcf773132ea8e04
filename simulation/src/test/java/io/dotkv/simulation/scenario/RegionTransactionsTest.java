package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction or script in eu holds a key, while us writes that key. */
@Tag("simulation")
class RegionTransactionsTest {
    private static final long HOLDER = 7;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.ofRegions("eu=1,us=1");

    private final ScriptedNode eu = cluster.node("eu1");
    private final ScriptedNode us = cluster.node("us1");
    private long runs;

    /** A hash with a field of 20,000 bytes has element rows. */
    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void itsResetTakesOnlyWhatItHasRead(int bytes) {
        cluster.commanded("k");
        run(eu, 0, "hset filling " + "v".repeat(bytes));
        cluster.pass(SECOND);
        run(us, 0, "hincrby n 100");
        cluster.pass(SECOND);

        assertThat(run(eu, HOLDER, "hget n")).containsExactly("100");
        run(us, 0, "hincrby n 2");
        cluster.pass(500 * MILLI);
        run(eu, HOLDER, "del");
        run(eu, HOLDER, "RELEASE");
        cluster.pass(10 * MILLI);

        assertThat(run(eu, 0, "hgetall")).containsExactly("n", "2");
    }

    @Test
    void aWriteOfTheOtherRegionDoesNotWaitForEver() {
        cluster.commanded("k");
        run(eu, HOLDER, "get");
        run(us, 0, "incr");

        for (int round = 0; round < 8; round++) {
            cluster.pass(500 * MILLI);
            run(eu, HOLDER, "get");
        }

        assertThat(run(eu, HOLDER, "get")).containsExactly("1");
    }

    /** A line is an action on the latch, or has a verb and the words after the key. Returns the words of the reply. */
    private List<String> run(ScriptedNode node, long holder, String line) {
        String[] words = line.split(" ", -1);
        KeyRequest command = line.matches("[A-Z]+")
                ? new LatchRequest(LatchRequest.Action.valueOf(line), Key.of("k"))
                : Command.of(
                        Verbs.named(words[0]),
                        Key.of("k"),
                        Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        RunCommands request = new RunCommands(
                List.of(command),
                Consistency.LOCAL_QUORUM,
                new CommandId(++runs, 0),
                holder,
                false,
                node.deadlineNanos());
        return PipelineAnswer.of(List.of(cluster.done(node.replication().run(request))
                        .getFirst()
                        .orElseThrow()
                        .reply()))
                .words();
    }
}
