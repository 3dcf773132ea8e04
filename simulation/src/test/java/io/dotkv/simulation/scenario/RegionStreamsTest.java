package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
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
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One stream with the consumer group {@code g} in two regions. */
@Tag("simulation")
class RegionStreamsTest {

    private static final int ROUNDS = 25;

    @AutoClose
    private final SimulatedCluster cluster = SimulatedCluster.ofRegions("eu=1,us=1");

    private final ScriptedNode eu = cluster.node("eu1");
    private final ScriptedNode us = cluster.node("us1");
    private final List<String> added = new ArrayList<>();
    private final List<String> delivered = new ArrayList<>();
    private long runs;

    @BeforeEach
    void createGroup() {
        cluster.commanded("k");
        run(eu, ".xgroup-create g $ mkstream");
        cluster.pass(SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerThatTrimsBehindItsGroupGetsTheEntriesOfBothRegions(boolean isCut) {
        if (isCut) {
            cluster.region("us").cutOff();
        }
        for (int round = 0; round < ROUNDS; round++) {
            addInBothRegions();
            work(eu);
        }
        heal();
        run(eu, ".xtrim 0 minid " + fact(eu, "last-delivered-id"));
        assertThat(fact(eu, "lag")).isEqualTo("" + (added.size() - delivered.size()));
        work(eu);
        cluster.pass(SECOND);

        assertThat(delivered).containsExactlyInAnyOrderElementsOf(added);
        for (ScriptedNode node : List.of(eu, us)) {
            assertThat(run(node, ".xinfo-groups")).endsWith("entries-read", "" + added.size(), "lag", "0");
            assertThat(run(node, "xlen")).containsExactly("1");
        }
    }

    @Test
    void aRegionThatLacksTheCursorKeepsItsEntriesFromATrimUpToThatCursor() {
        cluster.region("us").cutOff();
        addInBothRegions();
        work(eu);

        run(us, ".xtrim 0 minid " + fact(eu, "last-delivered-id"));
        heal();
        work(eu);

        assertThat(delivered).containsExactlyInAnyOrderElementsOf(added);
    }

    @Test
    void concurrentChangesLowerNeitherTheCursorNorTheHighestDeletedId() {
        cluster.region("us").cutOff();
        Stream.of(1, 2, 3).forEach(id -> run(us, "xadd " + id + " f v"));
        Stream.of(8, 9).forEach(id -> run(eu, "xadd " + id + " f v"));
        run(eu, "xdel 9");
        run(eu, ".xreadgroup g c > 10");
        cluster.pass(SECOND);
        run(us, "xdel 1");
        run(us, ".xreadgroup g c > 1");
        heal();

        assertThat(fact(eu, "last-delivered-id")).isEqualTo("8-0");
        assertThat(run(eu, ".xinfo-stream"))
                .containsSequence("last-generated-id", "9-0", "max-deleted-entry-id", "9-0");
        run(eu, ".xtrim 0 minid 8");
        assertThat(idsIn(run(eu, ".xreadgroup g c > 10"))).contains("3-0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderWithAGroupOfItsOwnGetsWhatAReaderByIdMisses(boolean isCut) {
        run(us, ".xgroup-create other $");
        List<String> inUs = new ArrayList<>();
        List<String> byId = new ArrayList<>(List.of("0-0"));
        Runnable reads = () -> {
            delivered.addAll(idsIn(run(eu, ".xreadgroup g c > 100 noack")));
            inUs.addAll(idsIn(run(us, ".xreadgroup other c > 100 noack")));
            byId.addAll(idsIn(run(eu, ".xread " + byId.getLast() + " 100")));
        };
        if (isCut) {
            cluster.region("us").cutOff();
        }
        for (int round = 0; round < ROUNDS; round++) {
            addInBothRegions();
            reads.run();
        }
        heal();
        reads.run();

        assertThat(delivered).containsExactlyInAnyOrderElementsOf(added);
        assertThat(inUs).containsExactlyInAnyOrderElementsOf(added);
        assertThat(added).anyMatch(id -> !byId.contains(id));
    }

    @Test
    void aReaderByIdMissesNothingThatOneRegionAddsDuringAndAfterACut() {
        List<String> byId = new ArrayList<>(List.of("0-0"));
        cluster.region("us").cutOff();
        for (int round = 0; round < 4 * ROUNDS; round++) {
            added.addAll(run(us, "xadd * f v"));
            cluster.pass(200 * MILLI);
            if (round == 2 * ROUNDS) {
                cluster.heal();
            }
            byId.addAll(idsIn(run(eu, ".xread " + byId.getLast() + " 100")));
        }
        heal();
        byId.addAll(idsIn(run(eu, ".xread " + byId.getLast() + " 100")));

        assertThat(byId.subList(1, byId.size())).isEqualTo(added);
    }

    private void addInBothRegions() {
        for (ScriptedNode node : List.of(us, eu)) {
            added.addAll(run(node, "xadd * f v"));
            cluster.pass(10 * MILLI);
        }
    }

    /** Entries arrive while the worker is busy. */
    private void work(ScriptedNode node) {
        List<String> ids = idsIn(run(node, ".xreadgroup g c > 100"));
        delivered.addAll(ids);
        cluster.pass(30 * MILLI);
        run(node, "xack g 0-1 " + String.join(" ", ids));
        run(node, ".xtrim 0 minid " + fact(node, "last-delivered-id"));
    }

    private void heal() {
        cluster.heal();
        cluster.settle();
    }

    private String fact(ScriptedNode node, String label) {
        List<String> facts = run(node, ".xinfo-groups");
        return facts.get(facts.indexOf(label) + 1);
    }

    /** Each entry has the field {@code f}. */
    private static List<String> idsIn(List<String> words) {
        return IntStream.range(1, words.size())
                .filter(at -> words.get(at).equals("f"))
                .mapToObj(at -> words.get(at - 1))
                .toList();
    }

    /** A line has a verb, and the words after the key. Returns the words of the reply. */
    private List<String> run(ScriptedNode node, String line) {
        String[] words = line.strip().split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                Key.of("k"),
                Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        RunCommands request = new RunCommands(
                List.of(command), Consistency.LOCAL_QUORUM, new CommandId(++runs, 0), 0, false, node.deadlineNanos());
        Reply reply = cluster.done(node.replication().run(request))
                .getFirst()
                .orElseThrow()
                .reply();
        assertThat(reply).isNotInstanceOf(Reply.Failed.class);
        return PipelineAnswer.of(List.of(reply)).words();
    }
}
