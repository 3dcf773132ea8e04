package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.database.Database;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.database.Scope;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.local.LocalClientApi;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts draw numbers through three nodes, while two more nodes join and leave again. */
@Tag("simulation")
class ScriptsDuringMovesTest {
    private final SimulatedCluster c =
            SimulatedCluster.of(SimulatedCluster.Setup.of(3).withLateNodes(2));
    private final ListMultimap<String, Reply> replies =
            MultimapBuilder.treeKeys().arrayListValues().build();
    private long longestNanos;

    @ParameterizedTest
    @CsvSource({"a b c d e f, 0", "a b c d e f, 60", "abc def, 0", "abc def, 60", "aabcdefghijk, 0"})
    void noScriptFailsAndNoNumberComesTwice(String keysOfScripts, int diskMillis) {
        c.commanded("a", "b", "c", "d", "e", "f");
        c.nodes().forEach(node -> node.machine().disk().slowDown(diskMillis * MILLI));
        List<ScriptedNode> late = c.nodes().subList(3, 5);
        for (String keys : keysOfScripts.split(" ", -1)) {
            c.nodes().subList(0, 3).forEach(node -> drawThrough(node, keys));
        }
        c.pass(2 * SECOND);

        late.forEach(ScriptedNode::start);
        c.pass(5 * SECOND);
        c.awaitMoves();
        assertThat(c.node("n1").replication().home().changes().handovers()).isPositive();
        late.forEach(ScriptedNode::leave);
        c.pass(5 * SECOND);
        c.awaitMoves();
        c.pass(SECOND);

        assertThat(replies.values()).filteredOn(Reply.Failed.class::isInstance).isEmpty();
        assertThat(replies.asMap().values())
                .allSatisfy(
                        numbers -> assertThat(numbers).hasSizeGreaterThan(20).doesNotHaveDuplicates());

        assertThat(longestNanos).isLessThan((diskMillis == 0 ? 1 : 5) * SECOND);
    }

    /** Each letter is a key. */
    private void drawThrough(ScriptedNode node, String letters) {
        Clock clock = node.machine().clock();
        Databases databases = new Databases(
                new LocalClientApi(node.replication(), clock),
                clock,
                new SeededRandom((node.name() + letters).hashCode()),
                new DatabaseSettings(Consistency.QUORUM, 5 * SECOND, 1 << 20, Long.MAX_VALUE),
                Databases.Listeners.NONE);
        databases.home(node.replication().home());
        Requester caller = databases.newRequester(node.machine().endpoint().scheduler());
        caller.context(new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));
        draw(databases.get(0), caller, letters);
    }

    private void draw(Database database, Requester caller, String letters) {
        List<Bytes> keys =
                letters.chars().mapToObj(Character::toString).map(Bytes::utf8).toList();
        List<Command> increments = keys.stream()
                .map(key -> Command.of(Verbs.named("incr"), new Key(key)))
                .toList();
        long beganNanos = c.nowNanos();
        var _ = database.run(
                        caller,
                        new Scope(keys, false, true).ofScript(Bytes.utf8(letters)),
                        keyspace -> keyspace.require(increments).thenApply(List::getLast))
                .thenAccept(reply -> {
                    replies.put(letters, reply);
                    longestNanos = Math.max(longestNanos, c.nowNanos() - beganNanos);
                    caller.scheduler().schedule(() -> draw(database, caller, letters), 80 * MILLI);
                });
    }
}
