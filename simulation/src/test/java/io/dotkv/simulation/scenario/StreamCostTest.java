package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The work of the engine for a command does not grow with the stream, its pending entries, or what was removed from it.
 */
@Tag("simulation")
class StreamCostTest {

    private static final int MANY = Soak.size(1_000, 50_000);
    private static final int ROUNDS = 10;

    private final EngineWork work = new EngineWork();
    private final SimulatedCluster cluster =
            SimulatedCluster.of(SimulatedCluster.Setup.of(1).withoutHotRows().with(work));
    private final ScriptedNode node = cluster.node("n1");
    private long runs;

    /** The ids are 1, 2, 3 and so on. */
    private int last;

    @Test
    void aLongStreamAndOneThatWasTrimmedOftenCostAtMostTwiceWhatTenEntriesDo() {
        run(".xgroup-create g 0 mkstream");
        append(10, "");
        Map<String, Long> ofTen = costs(10);

        // All these entries stay pending.
        for (int added = 0; added < MANY; added += 100) {
            append(100, "");
        }
        assertAtMostTwice(ofTen, costs(MANY));

        for (int first = 1; first <= last; first += 100) {
            run(IntStream.range(first, first + 100)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" ", "xack g ", "")));
        }
        for (int added = 0; added < MANY; added += 100) {
            append(100, "maxlen 10 ");
        }
        assertAtMostTwice(ofTen, costs(10));
    }

    private static void assertAtMostTwice(Map<String, Long> usual, Map<String, Long> costs) {
        usual.forEach((what, cost) -> assertThat(costs.get(what)).as(what).isLessThanOrEqualTo(2 * cost));
    }

    private void append(int count, String options) {
        run(Stream.generate(() -> "xadd " + options + ++last + " f v")
                .limit(count)
                .toArray(String[]::new));
        run(".xreadgroup g c > " + count);
    }

    /** The median costs of commands that keep the stream at a length. Background work makes single costs vary. */
    private Map<String, Long> costs(int length) {
        Map<String, List<Long>> costs = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            measure(costs, "XADD", "xadd " + ++last + " f v");
            assertThat(measure(costs, "XTRIM MINID", ".xtrim 0 minid " + (last - length + 1)))
                    .isNotEqualTo(Reply.array(List.of(Reply.of(0), Reply.of(0))));
            measure(costs, "XREAD", ".xread " + (last - 5) + " 10");
            measure(costs, "XADD MAXLEN", "xadd maxlen " + length + " " + ++last + " f v");
            measure(costs, "XLEN", "xlen");
            measure(costs, "XRANGE first", "xrange - + count 10");
            measure(costs, "XRANGE middle", "xrange " + (last - length / 2 - 4) + " + count 10");
            measure(costs, "XREVRANGE", "xrevrange + - count 10");
            measure(costs, "XREADGROUP", ".xreadgroup g c > 2");
            assertThat(measure(costs, "XACK", "xack g " + (last - 1) + " " + last))
                    .isEqualTo(Reply.of(2));
            measureBesideTheBacklog(costs);
        }
        return Maps.transformValues(costs, all -> all.stream().sorted().toList().get(ROUNDS / 2));
    }

    /** The consumer {@code d} gets two pending entries. All others are those of {@code c}. */
    private void measureBesideTheBacklog(Map<String, List<Long>> costs) {
        measure(costs, "XCLAIM", ".xclaim g d 0 " + (last - 1) + " " + last + " force");
        measure(costs, "XAUTOCLAIM", ".xautoclaim g d 0 " + (last - 1) + " count 2");
        measure(costs, "XREADGROUP 0", ".xreadgroup g d 0 10");
        measure(costs, "XREADGROUP 0 without entries", ".xreadgroup g idle 0 10");
        measure(costs, "XPENDING", ".xpending g");
        measure(costs, "XPENDING of all", ".xpending g - + 5");
        measure(costs, "XPENDING of one", ".xpending g - + 5 d");
        measure(costs, "XINFO GROUPS", ".xinfo-groups");
        measure(costs, "XINFO CONSUMERS", ".xinfo-consumers g");
        measure(costs, "XINFO STREAM", ".xinfo-stream");
        measure(costs, "XINFO STREAM FULL", ".xinfo-stream full count 5");
        assertThat(measure(costs, "XGROUP DELCONSUMER", ".xgroup-delconsumer 0 g d"))
                .isEqualTo(Reply.array(List.of(Reply.of(2), Reply.of(0))));
    }

    private Reply measure(Map<String, List<Long>> costs, String name, String line) {
        long reads = reads();
        long bytes = work.writtenBytes;
        Reply reply = run(line);
        costs.computeIfAbsent(name + " reads", _ -> new ArrayList<>()).add(reads() - reads);
        costs.computeIfAbsent(name + " bytes", _ -> new ArrayList<>()).add(work.writtenBytes - bytes);
        return reply;
    }

    private long reads() {
        return work.gets + work.scans + work.steps + work.passed;
    }

    /** Each line has a verb, and the words after the key. Returns the last reply. */
    private Reply run(String... lines) {
        List<Command> commands = Stream.of(lines)
                .map(line -> line.split(" ", -1))
                .map(words -> Command.of(
                        Verbs.named(words[0]),
                        Key.of("k"),
                        Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new)))
                .toList();
        List<Reply> replies = Lists.transform(
                cluster.done(node.replication()
                        .run(new RunCommands(
                                commands,
                                Consistency.QUORUM,
                                new CommandId(++runs, 0),
                                0,
                                false,
                                node.deadlineNanos()))),
                result -> result.orElseThrow().reply());
        assertThat(replies).hasSameSizeAs(commands).noneMatch(Reply.Failed.class::isInstance);
        return replies.getLast();
    }
}
