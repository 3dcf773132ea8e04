package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes to large sets whose deadline has passed at the replica that runs them. Each set begins with 100 members. */
@Tag("simulation")
class MissedExpiryTest {
    private static final NodeId STALE = new NodeId("n3");
    private static final long HOUR_MILLIS = 3_600_000;

    /** So many keys that each node runs the commands of some. */
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    private boolean missesWrites;
    private boolean missesPulls;
    private long requests;

    @Test
    void aReplicaThatHasMissedALaterExpiryKeepsTheMembers() {
        SimulatedCluster c = SimulatedCluster.of(SimulatedCluster.Setup.of(3).with(new Deafness()));
        ScriptedNode n1 = c.node("n1");
        c.pass(35 * SECOND);
        KEYS.forEach(key -> fill(c, n1, Consistency.ALL, key));
        fill(c, n1, Consistency.ALL, "updated");
        fill(c, n1, Consistency.ALL, "persisted");

        missesWrites = true;
        missesPulls = true;
        long laterMillis = n1.machine().clock().wallMillis() + HOUR_MILLIS;
        KEYS.forEach(key -> update(c, n1, Consistency.QUORUM, key, Update.renewal(laterMillis)));
        update(c, n1, Consistency.QUORUM, "updated", Update.renewal(laterMillis));
        update(c, n1, Consistency.QUORUM, "persisted", Update.renewal(0));
        missesWrites = false;
        c.pass(4 * SECOND);

        KEYS.forEach(key -> add(c, n1, Consistency.QUORUM, key, 100));
        update(c, c.node("n3"), Consistency.QUORUM, "updated", addition());
        update(c, c.node("n3"), Consistency.QUORUM, "persisted", addition());
        missesPulls = false;
        c.pass(15 * SECOND);

        assertThat(KEYS)
                .allSatisfy(key ->
                        assertThat(run(c, n1, Consistency.QUORUM, "scard", key)).isEqualTo(Reply.of(200)));
        assertThat(run(c, n1, Consistency.QUORUM, "scard", "updated")).isEqualTo(Reply.of(101));
        assertThat(run(c, n1, Consistency.QUORUM, "scard", "persisted")).isEqualTo(Reply.of(101));

        assertStartsAnew(c, n1, Consistency.QUORUM, () -> {});
        assertStartsAnew(c, n1, Consistency.ONE, () -> c.cut("n1", "n2", "n3"));
    }

    @Test
    void anExpiredSetStartsAnewOnOneNode() {
        SimulatedCluster c = SimulatedCluster.of(1);

        assertStartsAnew(c, c.node("n1"), Consistency.QUORUM, () -> {});
    }

    @Test
    void anExpiredSetStartsAnewInARegionThatIsCutOff() {
        SimulatedCluster c = SimulatedCluster.ofRegions("eu=2,us=1");
        c.pass(10 * SECOND);

        assertStartsAnew(c, c.region("eu").nodes().getFirst(), Consistency.LOCAL_QUORUM, c.region("eu")::cutOff);
    }

    @Test
    void aClockThatJumpsInARegionThatIsCutOffDoesNotKeepAnExpiredValueOnItsDisk() {
        SimulatedCluster c = SimulatedCluster.ofRegions("eu=1,us=1,ap=1");
        ScriptedNode far = c.region("us").nodes().getFirst();
        ScriptedNode node = c.region("eu").nodes().getFirst();
        c.commanded("k");
        run(c, far, Consistency.ALL, "setex", "k", Bytes.utf8("60"), Bytes.utf8("v"));
        c.region("eu").cutOff();
        c.pass(20 * SECOND);
        c.nodes().forEach(each -> each.machine().clock().jump(HOUR_MILLIS));
        c.pass(20 * SECOND);
        assertThat(node.row("k").leaves()).hasSize(1);

        c.heal();
        c.pass(60 * SECOND);
        assertThat(node.row("k").leaves()).isEmpty();
    }

    private void assertStartsAnew(SimulatedCluster c, ScriptedNode node, Consistency level, Runnable fault) {
        String commanded = "commanded at " + level;
        String updated = "updated at " + level;
        fill(c, node, level, commanded);
        fill(c, node, level, updated);
        c.pass(SECOND);
        fault.run();
        c.pass(8 * SECOND);

        add(c, node, level, commanded, 100);
        update(c, node, level, updated, addition());

        assertThat(run(c, node, level, "scard", commanded)).isEqualTo(Reply.of(100));
        assertThat(run(c, node, level, "scard", updated)).isEqualTo(Reply.of(1));
    }

    private void fill(SimulatedCluster c, ScriptedNode node, Consistency level, String key) {
        c.commanded(key);
        add(c, node, level, key, 0);
        run(c, node, level, "expire", key, Bytes.utf8("3"));
    }

    private void add(SimulatedCluster c, ScriptedNode node, Consistency level, String key, int from) {
        Bytes[] members = IntStream.range(from, from + 100)
                .mapToObj(number -> Bytes.utf8("m" + number))
                .toArray(Bytes[]::new);
        assertThat(run(c, node, level, "sadd", key, members)).isEqualTo(Reply.of(100));
    }

    private static Update addition() {
        return new Update(
                List.of(new Step(new Place(List.of(), DataType.ADD_WINS_SET), new TypeChange.Add(Bytes.utf8("new")))));
    }

    private void update(SimulatedCluster c, ScriptedNode node, Consistency level, String key, Update update) {
        c.done(node.replication()
                .write(new Operation.Write(
                        Key.of(key), new Mutation.Typed<>(update), level, "r" + ++requests, node.deadlineNanos())));
    }

    private Reply run(
            SimulatedCluster c, ScriptedNode node, Consistency level, String verb, String key, Bytes... words) {
        RunCommands one = new RunCommands(
                List.of(Command.of(Verbs.named(verb), Key.of(key), words)),
                level,
                new CommandId(1, ++requests),
                0,
                false,
                node.deadlineNanos());
        return c.done(node.replication().run(one)).getFirst().orElseThrow().reply();
    }

    /** Keeps writes and the answers to pulls from one node, which stays reachable. */
    private final class Deafness implements FaultHooks {
        @Override
        public Storage client(NodeId caller, NodeId node, Storage storage) {
            return new TamperedStorage(storage) {
                @Override
                public CompletionStage<Outcome<Integer>> pull(
                        Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                    return missesPulls && caller.equals(STALE) ? lost() : super.pull(request, taker);
                }
            }.on(Requests.Apply.class, apply -> missesWrites && node.equals(STALE) ? lost() : storage.call(apply))
                    .on(
                            BatchCall.Replicate.class,
                            call -> missesWrites && node.equals(STALE) && call.batch() != null
                                    ? lost()
                                    : storage.call(call));
        }

        private static <T> CompletionStage<Outcome<T>> lost() {
            return CompletableFuture.completedFuture(Outcome.unknown("lost"));
        }
    }
}
