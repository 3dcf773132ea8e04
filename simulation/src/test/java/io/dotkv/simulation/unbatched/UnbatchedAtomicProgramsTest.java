package io.dotkv.simulation.unbatched;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.scenario.ProgramClient.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.simulation.scenario.ProgramClient;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.local.StorageSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts and pipelines where commands have a home, which is n1. Each of the four partitions has its own shard. */
@Tag("simulation")
class UnbatchedAtomicProgramsTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** The home does not hold a program back until a second replica has it. */
        NO_HOLDING_BACK,
        /** A committed program is never undone. */
        FINAL_AT_ONCE,
        /** A tentative program travels without its epoch. */
        NO_EPOCH,
        /** The home keeps its own rows, although another replica has the events. */
        NO_ADOPTION,
        /** A program is undone if the answers decide nothing. */
        VOID_IN_DOUBT,
        /** Nobody sends a program that its coordinator has left. */
        NO_RESEND,
        /** A replica gets the writes of a program one by one. */
        NOT_PACKED
    }

    private Planted planted = Planted.NOTHING;
    private boolean losesPackedCalls;
    private boolean isN3Deaf;
    private final List<Requests.ApplyAll> lostCalls = new ArrayList<>();

    /** Pulls and single writes of n1 reach others only for this partition, if there is one. */
    private @Nullable PartitionId onlyPartition;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup) {
        c = SimulatedCluster.of(setup.with(StorageSettings.defaults(StorageSettings.Durability.SYNC, 16))
                .with(new Format7() {

                    @Override
                    public Storage client(NodeId caller, NodeId node, Storage real) {
                        return caller.equals(node) ? own(real) : remote(node, real);
                    }
                }));
        KEYS.forEach(c::commanded);
        c.pass(35 * SECOND);
    }

    private HomeCall.Decide misjudged(HomeCall.Decide call) {
        if (planted == Planted.NO_ADOPTION && call.decision() == HomeCall.Decision.ADOPT) {
            return new HomeCall.Decide(call.placement(), call.program(), HomeCall.Decision.KEEP, call.deadlineNanos());
        }
        return planted == Planted.VOID_IN_DOUBT && call.decision() == HomeCall.Decision.KEEP
                ? new HomeCall.Decide(call.placement(), call.program(), HomeCall.Decision.UNDO, call.deadlineNanos())
                : call;
    }

    private Storage own(Storage real) {
        return new TamperedStorage(real)
                .on(HomeCall.Decide.class, call -> real.call(misjudged(call)))
                .on(
                        HomeCall.ListUnreplicated.class,
                        call -> planted == Planted.NO_RESEND
                                ? CompletableFuture.completedFuture(Outcome.done(List.of()))
                                : real.call(call))
                .on(
                        HomeCall.Commit.class,
                        call -> real.call(new HomeCall.Commit(
                                call.placement(),
                                call.holder(),
                                call.program(),
                                call.writes(),
                                call.holdsBack() && planted != Planted.NO_HOLDING_BACK,
                                planted == Planted.FINAL_AT_ONCE ? HomeEpoch.NONE : call.epoch(),
                                call.deadlineNanos())));
    }

    private Storage remote(NodeId node, Storage real) {
        return new TamperedStorage(real) {
            @Override
            public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
                if (call instanceof Requests.ApplyAll packed) {
                    return isN3Deaf && node.name().equals("n3")
                            ? CompletableFuture.completedFuture(Outcome.unknown("it was lost"))
                            : packed.answeredBy(applyAll(packed, real));
                }
                return real.call(call);
            }

            @Override
            public CompletionStage<Outcome<Integer>> pull(
                    Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
                return real.pull(
                        request,
                        message -> !node.name().equals("n1")
                                        || onlyPartition == null
                                        || message.partition().equals(onlyPartition)
                                ? taker.apply(message)
                                : CompletableFuture.completedFuture(true));
            }
        };
    }

    private CompletionStage<Outcome<Confirmation>> applyAll(Requests.ApplyAll call, Storage real) {
        if (planted == Planted.NOT_PACKED) {
            var _ = real.call(
                    new Requests.Apply(call.placement(), call.writes().first().delta(), "", call.deadlineNanos()));
        }
        if (losesPackedCalls) {
            lostCalls.add(call);
        }
        return losesPackedCalls ? CompletableFuture.completedFuture(Outcome.unknown("it was lost")) : real.call(call);
    }

    /** FenceTest has the cost of leases. */
    private void takeLease(String node) {
        run(node, List.of("get a"));
        c.pass(20 * MILLI);
    }

    @Test
    void aReadAtTheHomeWaitsForAWriteThatOtherReplicasShowAlready() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", List.of("set a old"));
        c.node("n1").machine().disk().slowDown(500 * MILLI);
        CompletableFuture<?> write = client("n1").pipeline(List.of("set a new")).toCompletableFuture();
        c.pass(20 * MILLI);
        assertThat(c.node("n2").has("a")).containsExactly("new");
        assertThat(write).isNotDone();

        assertThat(run("n1", List.of("get a"))).containsExactly(Reply.text("new"));
    }

    @ParameterizedTest
    @CsvSource({"n1, false", "n2, false", "n1, true"})
    void largeCollectionsAreAsBeforeWhenTheCoordinatorOfTheirScriptDies(String coordinator, boolean isCommitted) {
        start(SimulatedCluster.Setup.of(3));
        String many = IntStream.range(0, 300).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        run(
                "n1",
                List.of(
                        "rpush a " + many,
                        "sadd b " + many,
                        "zadd c " + many,
                        "hset d " + many,
                        "incr e",
                        "xadd f 1-1 x y"));
        List<String> reads = List.of(
                "lrange a 0 -1",
                "llen a",
                "scard b",
                "sismember b 7",
                "zrange c 0 -1",
                "zrank c 9",
                "hlen d",
                "pttl d",
                "get e",
                "xrange f - +",
                "exists g");
        List<Reply> before = run("n1", reads);
        Paused script = paused(
                coordinator,
                List.of(
                        "lpop a 20",
                        "lpush a x",
                        "del b",
                        "sadd b 7 x",
                        "zrem c 1 3",
                        "zadd c -1 299",
                        "pexpire d 9000",
                        "hdel d 0",
                        "incr e",
                        "xadd f 2-1 x z",
                        "sadd g " + many));
        if (isCommitted) {
            losesPackedCalls = true;
            script.commit();
        }
        c.node(coordinator).kill();
        if (isCommitted) {
            takeLease("n2");
            losesPackedCalls = false;
        }
        c.node(coordinator).start();
        c.pass(10 * SECOND);
        c.settle();

        assertThat(run("n1", reads)).isEqualTo(before);
        assertThat(run("n1", List.of("xadd f 1-2 x y"))).containsExactly(Reply.text("1-2"));
        c.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_HOLDING_BACK", "NOT_PACKED"})
    void noPartOfAScriptLeavesTheHomeBeforeASecondReplicaHasAllOfIt(Planted fault) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        run("n1", each("set KEY 0"));
        planted = fault;
        losesPackedCalls = true;
        onlyPartition = c.partitionOf("a");
        assertThat(paused("n1", each("incr KEY")).finish()).asString().contains("UNKNOWN");
        var _ = client("n1").pipeline(List.of("incr b"));
        var _ = c.node("n1")
                .replication()
                .read(new Operation.Read(
                        Key.of("c"), Consistency.ALL, c.node("n1").deadlineNanos()));
        c.pass(20 * SECOND);
        c.node("n1").restart(_ -> {});
        c.pass(20 * SECOND);

        onlyPartition = null;
        c.node("n1").restart(SimulatedDisk::lose);
        c.settle();

        assertThat(Set.copyOf(run("n2", each("get KEY"))).equals(Set.of(Reply.text("0"))))
                .isEqualTo(fault == Planted.NOTHING);
    }

    @ParameterizedTest
    @CsvSource({"kill, NOTHING", "cut, NOTHING", "kill, FINAL_AT_ONCE", "cut, FINAL_AT_ONCE"})
    void aScriptThatOnlyAReplacedHomeHasIsVoid(String failure, Planted fault) {
        start(SimulatedCluster.Setup.of(3));
        planted = fault;
        leaveAScriptAtTheHome(failure);

        c.heal();
        c.node("n1").start();
        c.pass(15 * SECOND);
        c.node("n1").restart(_ -> {});
        c.settle();

        String kept = fault == Planted.NOTHING ? "old" : "new";
        c.assertEverywhere("b", kept);
        assertThat(run("n1", List.of("get a"))).containsExactly(Reply.text(fault == Planted.NOTHING ? "1" : "2"));
        assertThat(c.node("n1").has("c")).isEmpty();
        c.close();
    }

    /** The next home draws the same number, and deletes a value that the script has deleted too. */
    private void leaveAScriptAtTheHome(String failure) {
        run("n1", List.of("set b old", "set c old"));
        losesPackedCalls = true;
        paused("n1", List.of("incr a", "set b new", "del c")).commit();
        if (failure.equals("kill")) {
            c.node("n1").kill();
        } else {
            c.cut("n1", "n2", "n3");
        }
        assertThat(run("n2", List.of("incr a"))).containsExactly(Reply.of(1));
        losesPackedCalls = false;
        run("n2", List.of("del c"));
    }

    @ParameterizedTest
    @CsvSource({"true, NOTHING", "false, NOTHING", "false, NO_EPOCH"})
    void aLateCopyOfAVoidScriptIsNotTakenByARestartedReplica(boolean isUndone, Planted fault) {
        start(SimulatedCluster.Setup.of(3));
        leaveAScriptAtTheHome("cut");
        if (isUndone) {
            c.heal();
            c.settle();
        }
        c.node("n3").restart(_ -> {});
        c.pass(5 * SECOND);
        Requests.ApplyAll late = lostCalls.getFirst();
        HomeEpoch epoch = fault == Planted.NOTHING ? late.epoch() : HomeEpoch.NONE;

        for (ScriptedNode node : c.nodes().subList(isUndone ? 0 : 1, 3)) {
            var _ = c.await(node.machine()
                    .storage()
                    .call(new Requests.ApplyAll(late.placement(), late.writes(), node.deadlineNanos(), epoch)));

            assertThat(node.has("b")).containsExactly(fault == Planted.NOTHING ? "old" : "new");
        }
    }

    @ParameterizedTest
    @CsvSource({"kill, NOTHING", "cut, NOTHING", "kill, NO_ADOPTION"})
    void anOlderDiskOnWhichAVoidScriptIsStillTentativeDeletesNothing(String failure, Planted fault) {
        planted = fault;
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        leaveAScriptAtTheHome(failure);
        SimulatedDisk.Copy copy = c.node("n1").machine().disk().copy();
        c.heal();
        c.node("n1").start();
        c.pass(4 * SECOND);
        c.assertEverywhere("b", "old");

        c.node("n1").restart(disk -> disk.putBack(copy));
        c.pass(5 * SECOND);
        if (fault == Planted.NOTHING) {
            c.settle();
            c.assertEverywhere("b", "old");
            c.assertEverywhere("c");
            c.close();
        } else {
            c.pass(10 * SECOND);
            assertKeptOnlyWithout(fault, "b", "old");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withFiveNodesAScriptOnOneKeyIsWholeOrVoid(boolean isCommitted) {
        start(SimulatedCluster.Setup.of(5));
        String home = c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.DEFAULT, 0, List.of(Bytes.utf8("a")))
                .orElseThrow()
                .name();
        String other = home.equals("n1") ? "n2" : "n1";
        run(other, List.of("rpush a old"));
        losesPackedCalls = true;
        Paused script = paused(home, List.of("lpop a", "rpush a x", "rpush a y"));
        if (isCommitted) {
            script.commit();
        }
        c.node(home).kill();
        takeLease(other);
        losesPackedCalls = false;
        c.node(home).start();
        c.pass(10 * SECOND);
        c.settle();

        assertThat(run(other, List.of("llen a", "lindex a 0"))).containsExactly(Reply.of(1), Reply.text("old"));
        c.close();
    }

    @Test
    void aScriptStaysWholeIfAReplicaCannotSayThatItLacksIt() {
        start(SimulatedCluster.Setup.of(3));
        leaveAScriptAtTheHome("kill");
        c.node("n3").kill();
        c.node("n1").start();
        c.pass(8 * SECOND);

        assertThat(run("n2", List.of("get a", "get b"))).containsExactly(Reply.text("2"), Reply.text("new"));
    }

    /** The crash leaves the record of the script, and the only replica that has confirmed the script loses it. */
    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "VOID_IN_DOUBT"})
    void anAcknowledgedScriptIsNotVoidAfterALostDisk(Planted fault) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        takeLease("n1");
        c.cut("n3", "n1", "n2");
        // A cut alone would only delay the script.
        isN3Deaf = true;
        assertThat(paused("n1", each("set KEY new")).finish()).isEqualTo(Reply.OK);
        isN3Deaf = false;
        c.node("n1").kill();
        c.node("n2").kill();
        c.node("n2").machine().disk().lose();
        c.heal();
        c.node("n2").start();
        c.pass(5 * SECOND);
        takeLease("n3");
        assertThat(c.node("n3").has("a")).isEmpty();
        planted = fault;
        losesPackedCalls = true;
        c.node("n1").start();
        c.pass(8 * SECOND);
        losesPackedCalls = false;
        c.settle();

        KEYS.forEach(key -> assertKeptOnlyWithout(fault, key, "new"));
    }

    @Test
    void aHomeThatRestartsSendsItsLastScriptAgain() {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        losesPackedCalls = true;
        assertThat(paused("n1", each("set KEY new")).finish()).asString().contains("UNKNOWN");
        c.node("n1").kill();
        losesPackedCalls = false;
        onlyPartition = c.partitionOf("a");
        c.node("n1").start();
        c.pass(5 * SECOND);

        KEYS.forEach(key -> c.assertEverywhere(key, "new"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_RESEND"})
    void aHomeThatLeavesKeepsItsPartitionUntilItHasSentItsLastScript(Planted fault) {
        start(SimulatedCluster.Setup.of(4));
        planted = fault;
        ScriptedNode home = c.node(c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.DEFAULT, 0, List.of(Bytes.utf8("a")))
                .orElseThrow()
                .name());
        losesPackedCalls = true;
        assertThat(paused(home.name(), List.of("rpush a x", "rpush a y")).finish())
                .asString()
                .contains("UNKNOWN");

        c.await(home.machine().endpoint().services().members().leaveForGood(false));
        c.pass(20 * SECOND);
        assertThat(c.holdersOf("a")).contains(home.name());
        losesPackedCalls = false;
        c.pass(30 * SECOND);

        assertThat(run(c.holdersOf("a").getFirst(), List.of("llen a")).contains(Reply.of(2)))
                .isEqualTo(fault == Planted.NOTHING);
        assertThat(home.machine().departure().isPresent()).isEqualTo(fault == Planted.NOTHING);
    }

    /** The record of the first script is obsolete but still on the disk, and the last script has its first key. */
    @Test
    void scriptsThatACrashLeavesWithACommonKeyAllEnd() {
        start(SimulatedCluster.Setup.of(3));
        Paused first = new Paused("n1", List.of("set a 1", "set b 1"));
        c.pass(MILLI);
        Paused other = new Paused("n1", List.of("set g 1", "set h 1"));
        c.pass(MILLI);
        Paused third = new Paused("n1", List.of("set e 1", "set f 1"));
        c.pass(100 * MILLI);
        List.of(first, other, third).forEach(script -> script.computed.complete(Reply.OK));
        assertThat(List.of(first, other, third)).map(Paused::finish).containsOnly(Reply.OK);
        c.pass(5 * MILLI);
        new Paused("n1", List.of("set a 2", "set g 2", "set e 2", "set c 2")).finish();

        c.node("n1").kill();
        c.node("n1").start();
        c.pass(10 * SECOND);

        assertThat(run("n1", each("set KEY new"))).containsOnly(Reply.OK);
    }

    private void assertKeptOnlyWithout(Planted fault, String key, String value) {
        assertThat(c.nodes().stream().allMatch(node -> node.has(key).equals(List.of(value))))
                .as("all nodes have %s in %s", value, key)
                .isEqualTo(fault == Planted.NOTHING);
    }

    private static List<String> each(String line) {
        return KEYS.stream().map(key -> line.replace("KEY", key)).toList();
    }

    private List<Reply> run(String node, List<String> lines) {
        return c.await(client(node).pipeline(lines));
    }

    /** A script that has called its commands, and waits. */
    private final class Paused {
        final CompletableFuture<Reply> computed = new CompletableFuture<>();
        final CompletionStage<Reply> reply;
        boolean hasCalled;

        Paused(String node, List<String> lines) {
            reply = client(node)
                    .script(
                            List.of(lines.getFirst().split(" ", -1)[1]),
                            keyspace -> call(keyspace, lines).thenCompose(_ -> {
                                hasCalled = true;
                                return computed;
                            }));
        }

        /** Returns when the home has committed the script, and its first call to a replica is lost. */
        void commit() {
            computed.complete(Reply.OK);
            c.passUntil(() -> !lostCalls.isEmpty());
        }

        Reply finish() {
            computed.complete(Reply.OK);
            return c.await(reply);
        }
    }

    /** Returns when the upkeep has written the changes of the script. */
    private Paused paused(String node, List<String> lines) {
        Paused script = new Paused(node, lines);
        c.passUntil(() -> script.hasCalled);
        c.pass(1_100 * MILLI);
        return script;
    }

    private ProgramClient client(String node) {
        return new ProgramClient(c.node(node), UnaryOperator.identity());
    }
}
