package io.dotkv.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.PagedString;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.Watch;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.KeyChange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bitmaps and long strings in a cluster: how they merge, what they cost, and what feeds show of them. */
@Tag("simulation")
class PagedStringsTest {
    private static final long SECOND = SimulatedCluster.SECOND;
    private static final long LAST_BIT = 8L * PagedString.MAX_BYTES - 1;

    private long commands;

    @Test
    void twoRegionsKeepTheBitsOfBothThroughACut() {
        SimulatedCluster c = SimulatedCluster.ofRegions("eu=2,us=2");
        ScriptedNode eu = c.node("eu1");
        ScriptedNode us = c.node("us1");
        run(
                c,
                eu,
                "setbit filter 900000 1",
                "setbit filter 5 1",
                "set text " + "t".repeat(3_000),
                "setbit old 900000 1");
        c.pass(SECOND);
        c.region("us").cutOff();
        c.pass(15 * SECOND);

        run(c, eu, "setbit day 1 1", "setbit filter 5 0", "setbit filter 900001 1", "setbit text 7 1", "set old new");
        run(
                c,
                us,
                "setbit day 90000 1",
                "setbit filter 6 1",
                "setbit filter 900002 1",
                "setbit text 15 1",
                "setbit old 1 1");
        c.heal();
        c.pass(60 * SECOND);

        for (ScriptedNode node : c.nodes()) {
            assertThat(run(
                            c,
                            node,
                            "bitcount day",
                            "bitcount filter",
                            "bitpos filter 1",
                            "getrange text 0 2",
                            "get old"))
                    .containsExactly(Reply.of(2), Reply.of(4), Reply.of(6), Reply.text("uut"), Reply.text("new"));
            assertThat(node.locally().content("text").values()).containsExactly(Bytes.utf8("uu" + "t".repeat(2_998)));
            assertThat(node.locally().content("old").values()).startsWith(Bytes.utf8("new"));
        }
        run(c, us, "del day", "del filter", "del old");
        eu.locally().delete("text");
        c.pass(120 * SECOND);
        c.nodes().forEach(node -> assertThat(node.rows(ElementRows.PREFIX)).isEmpty());
    }

    @Test
    void aBitIn512MiBCostsAtMostTwiceWhatOneIn1KiBDoes() {
        EngineWork work = new EngineWork();
        SimulatedCluster c = SimulatedCluster.of(
                SimulatedCluster.Setup.of(1).withoutHotRows().with(work));
        ScriptedNode node = c.node("n1");
        int filled = Soak.size(64 << 10, 1 << 20);
        run(c, node, "set small " + "b".repeat(1 << 10), "setbit small 0 1", "setbit large " + LAST_BIT + " 1");
        run(c, node, "setrange large 0 " + "b".repeat(filled));

        for (String command : List.of("setbit %s %d 1", "getbit %s %d")) {
            List<Long> small = bytesOf(c, work, at -> command.formatted("small", 8 + 8 * at));
            List<Long> large = bytesOf(c, work, at -> command.formatted("large", 8 * at * (filled / 10)));

            assertThat(large.getFirst())
                    .as("bytes read by " + command)
                    .isPositive()
                    .isLessThanOrEqualTo(2 * small.getFirst());
            assertThat(large.getLast()).as("bytes written by " + command).isLessThanOrEqualTo(2 * small.getLast());
        }
    }

    /** The medians of the bytes that the engine reads and writes for some commands. */
    private List<Long> bytesOf(SimulatedCluster c, EngineWork work, IntFunction<String> command) {
        long[] read = new long[9];
        long[] written = new long[read.length];
        for (int at = 0; at < read.length; at++) {
            read[at] = -work.gottenBytes;
            written[at] = -work.writtenBytes;
            run(c, c.node("n1"), command.apply(at));
            read[at] += work.gottenBytes;
            written[at] += work.writtenBytes;
        }
        Arrays.sort(read);
        Arrays.sort(written);
        return List.of(read[read.length / 2], written[read.length / 2]);
    }

    @Test
    void theHistoryHasEachStateOfAStringUpToTheLimitOfAValue() throws MalformedException {
        SimulatedCluster c = SimulatedCluster.of(ScriptedConsumer.withHistory());
        c.pass(10 * SECOND);
        run(c, c.node("n1"), "setbit k 160001 1", "append k x");
        run(c, c.node("n1"), "setbit k 1 1", "setbit k " + LAST_BIT + " 1");

        FeedFilter events = new FeedFilter(FeedFilter.Mode.CAUSAL_EVENTS, Bytes.utf8("k"), true, true);
        try (ScriptedConsumer consumer = new ScriptedConsumer(c, "n2", events, new Watch.FromBeginning())) {
            consumer.readFor(3);

            String zeros = "\0".repeat(19_999);
            List<List<?>> states = new ArrayList<>();
            for (KeyChange change : consumer.changes) {
                Content content = Content.of(change.row().leaves());
                states.add(content.large().isEmpty() ? content.values() : List.copyOf(content.large()));
            }
            assertThat(states)
                    .containsExactly(
                            List.of(Bytes.utf8("\0" + zeros + "@")),
                            List.of(Bytes.utf8("\0" + zeros + "@x")),
                            List.of(Bytes.utf8("@" + zeros + "@x")),
                            List.of(DataType.REGISTER));
        }
    }

    private List<Reply> run(SimulatedCluster c, ScriptedNode node, String... lines) {
        List<Reply> replies = new ArrayList<>();
        for (String line : lines) {
            List<String> words = List.of(line.split(" ", -1));
            Command command = Command.of(
                    Verbs.named(words.getFirst()),
                    Key.of(words.get(1)),
                    words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
            RunCommands one = new RunCommands(
                    List.of(command),
                    Consistency.LOCAL_QUORUM,
                    new CommandId(1, ++commands),
                    0,
                    false,
                    node.deadlineNanos());
            replies.add(
                    c.done(node.replication().run(one)).getFirst().orElseThrow().reply());
        }
        assertThat(replies).noneMatch(Reply.Failed.class::isInstance);
        return replies;
    }
}
