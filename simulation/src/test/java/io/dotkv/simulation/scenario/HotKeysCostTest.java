package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.CommitCommands;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ProgramEpochs;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.replica.store.EngineKeys;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the engine is spared for keys that are used again and again. */
@Tag("simulation")
class HotKeysCostTest {
    private static final long HOLDER = 7;

    private final EngineWork work = new EngineWork();
    private final SimulatedCluster cluster =
            SimulatedCluster.of(SimulatedCluster.Setup.of(1).with(work));
    private final ScriptedNode node = cluster.node("n1");
    private long runs;

    @Test
    void anXaddThatRemovesNothingOpensNoCursor() {
        run("xadd k 1 f v", 0, null);
        run("xdel k 1", 0, null);
        assertThat(cursorsOf("xadd k * f v")).as("without entries").isZero();
        assertThat(cursorsOf("xadd k * f v")).as("with an entry").isZero();

        List<Long> cursors = Stream.generate(() -> cursorsOf("xadd k maxlen ~ 200 * f v"))
                .limit(490)
                .toList();

        // The first look at the lowest entry opens one. Each block that goes takes two.
        assertThat(cursors.stream().filter(count -> count > 0)).hasSizeLessThanOrEqualTo(5);
    }

    private long cursorsOf(String line) {
        long before = work.scans;
        run(line, 0, null);
        return work.scans - before;
    }

    /** The calls are those of the scripts of a BullMQ job. The lists and sorted sets are small at first. */
    @Test
    void aJobReadsOnlyRowsThatWereNeverUsed() {
        Set<Bytes> used = new HashSet<>();
        List<Key> readAgain = new ArrayList<>();
        work.onGet = place -> {
            if (EngineKeys.isOfRow(place) && !used.add(Bytes.wrap(place))) {
                readAgain.add(EngineKeys.keyOf(place));
            }
        };

        for (int job = 1; job <= 80; job++) {
            script(job, """
                    incr id
                    hget meta max
                    hmset job# name note data {}
                    xadd events maxlen ~ 10000 * event added
                    hmget meta paused
                    lpush wait #
                    zadd marker 0 0
                    xadd events maxlen ~ 10000 * event waiting
                    """);
            script(job, """
                    lindex wait -1
                    lpush active #
                    rpop wait
                    set lock# token px 30000
                    xadd events * event active
                    hincrby job# ats 1
                    hgetall job#
                    """);
            script(job, """
                    get lock#
                    del lock#
                    srem stalled #
                    lrem active -1 #
                    .xtrim events 0 maxlen ~ 10000
                    zadd completed # #
                    hset job# finishedOn 1
                    xadd events * event completed
                    zcard prioritized
                    """);
        }

        assertThat(used).hasSizeGreaterThan(80);
        assertThat(readAgain).isEmpty();
    }

    /** The number of the job replaces each {@code #}. */
    private void script(int job, String lines) {
        StagedWrites staged = new StagedWrites(true);
        for (String line : lines.lines().toList()) {
            run(line.replace("#", Integer.toString(job)), HOLDER, staged);
        }
        cluster.done(node.replication()
                .commit(new CommitCommands(
                        staged, Consistency.QUORUM, HOLDER, node.deadlineNanos(), new ProgramEpochs())));
    }

    /** The line has a verb, a key and further words. */
    private void run(String line, long holder, @Nullable StagedWrites staged) {
        List<String> words = List.of(line.split(" "));
        Command command = Command.of(
                Verbs.named(words.getFirst()),
                Key.of(words.get(1)),
                words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
        RunCommands run = new RunCommands(
                List.of(command),
                Consistency.QUORUM,
                new CommandId(++runs, 0),
                holder,
                0,
                staged,
                false,
                node.deadlineNanos());
        assertThat(cluster.done(node.replication().run(run))
                        .getFirst()
                        .orElseThrow()
                        .reply())
                .isNotInstanceOf(Reply.Failed.class);
    }
}
