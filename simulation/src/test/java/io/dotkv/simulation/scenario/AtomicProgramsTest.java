package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.MILLI;
import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static io.dotkv.simulation.scenario.ProgramClient.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.redis.database.Database;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.StagedWrites;
import io.dotkv.simulation.BatchFaults;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.Term;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.local.StorageSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts and pipelines where commands have a home, which is n1. Each of the four partitions has its own shard. */
@Tag("simulation")
class AtomicProgramsTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g", "h");

    /** The kind of engine key under which the rollback log lies. */
    private static final byte ROLLBACK_KIND = 21;

    /** A rule that is broken, which the test of that rule has to notice. */
    enum Planted {
        NOTHING,
        /** The entries of the rollback log do not reach the disk. */
        NO_ROLLBACK_LOG,
        /** A batch counts as held by the replicas that have not got it. */
        FINAL_AT_ONCE,
        /** A late batch passes for one of the newest term. */
        NO_TERM,
        /** A recovery believes a replica that has lost its disk. */
        VOID_IN_DOUBT,
        /** Nobody recovers a batch that its home has given up. */
        NO_RECOVERY,
        /** A replica gets the writes of a program one by one. */
        NOT_PACKED,
        /** The joined deltas of a program no longer name the values that they replace. */
        JOIN_LOSES_CONTEXTS,
        /** Odd and even partitions have a journal each. */
        TWO_JOURNALS
    }

    private Planted planted = Planted.NOTHING;
    private boolean losesBatches;
    private boolean losesNews;
    private boolean isN3Deaf;
    private final List<CommandBatch> lostBatches = new ArrayList<>();
    private boolean homeLacksElements;

    /** How many more syncs reach a disk. */
    private int syncsLeft = Integer.MAX_VALUE;

    /** Pulls and single writes of n1 reach others only for this partition, if there is one. */
    private @Nullable PartitionId onlyPartition;

    private int syncs;
    private int applies;
    private int deltas;
    private int remoteCalls;

    @SuppressWarnings("NullAway.Init") // Each test starts its own.
    private SimulatedCluster c;

    private void start(SimulatedCluster.Setup setup) {
        c = SimulatedCluster.of(setup.with(StorageSettings.defaults(StorageSettings.Durability.SYNC, 16))
                .with(new FaultHooks() {
                    @Override
                    public Engine engine(NodeId node, Engine real) {
                        return counting(real);
                    }

                    @Override
                    public Storage client(NodeId caller, NodeId node, Storage real) {
                        Storage storage = believed(real);
                        return caller.equals(node)
                                ? own(storage)
                                : BatchFaults.withoutNews(remote(node, storage), () -> losesNews);
                    }
                }));
        KEYS.forEach(c::commanded);
        c.pass(35 * SECOND);
    }

    private Engine counting(Engine real) {
        return new ForwardingEngine(real) {
            @Override
            public void write(Batch batch, boolean sync) {
                syncs += sync ? 1 : 0;
                List<Batch> parts = switch (planted) {
                    case NO_ROLLBACK_LOG -> List.of(putting(batch, key -> key[2] != ROLLBACK_KIND));
                    case TWO_JOURNALS ->
                        List.of(putting(batch, key -> key[1] % 2 == 0), putting(batch, key -> key[1] % 2 != 0));
                    default -> List.of(batch);
                };
                for (Batch part : parts) {
                    if (syncsLeft > 0) {
                        syncsLeft -= sync ? 1 : 0;
                        super.write(part, sync);
                    }
                }
            }
        };
    }

    private static Engine.Batch putting(Engine.Batch batch, Predicate<byte[]> keys) {
        Engine.Batch rest = new Engine.Batch();
        batch.applyTo(new Engine.Changes() {
            @Override
            public void put(byte[] key, byte[] value) {
                if (keys.test(key)) {
                    rest.put(key, value);
                }
            }

            @Override
            public void delete(byte[] key) {
                rest.delete(key);
            }

            @Override
            public void deleteRange(byte[] from, byte[] to) {
                rest.deleteRange(from, to);
            }
        });
        return rest;
    }

    private Storage believed(Storage real) {
        return new TamperedStorage(real)
                .on(
                        BatchCall.Prepare.class,
                        call -> real.call(call)
                                .thenApply(outcome -> outcome.map(its -> planted == Planted.VOID_IN_DOUBT
                                        ? new BatchCall.Prepared(
                                                its.fence(),
                                                its.highest(),
                                                its.accepted(),
                                                call.partitions(),
                                                its.held())
                                        : its)));
    }

    private Storage own(Storage real) {
        return new TamperedStorage(real)
                .on(
                        BatchCall.ListHeld.class,
                        call -> planted == Planted.NO_RECOVERY
                                ? CompletableFuture.completedFuture(Outcome.done(List.of()))
                                : real.call(call))
                .on(Requests.Execute.class, call -> {
                    KeyRequest first = call.requests().getFirst();
                    return homeLacksElements
                                    && first.writes()
                                    && first.key().equals(Key.of("h"))
                                    && !call.mode().has(Requests.Execute.Option.ACCEPTS_LAG)
                            ? CompletableFuture.completedFuture(
                                    Outcome.refused(new Refusal(Refusal.Reason.NOT_VOTING, 0, "it lacks elements")
                                            .because(Refusal.Cause.MAY_LACK_ELEMENTS)))
                            : real.call(call);
                });
    }

    private Storage remote(NodeId node, Storage real) {
        return new TamperedStorage(real) {
            @Override
            public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
                remoteCalls += call instanceof Requests.Apply
                                || call instanceof BatchCall
                                || call instanceof Requests.Execute
                                || call instanceof HomeCall
                        ? 1
                        : 0;
                if (call instanceof BatchCall.Replicate sent) {
                    return isN3Deaf && node.name().equals("n3")
                            ? BatchFaults.lost()
                            : sent.answeredBy(replicate(sent, real));
                }
                applies += call instanceof Requests.Apply ? 1 : 0;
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

    private CompletionStage<Outcome<BatchCall.Ack>> replicate(BatchCall.Replicate call, Storage real) {
        CommandBatch batch = call.batch();
        if (batch == null) {
            return real.call(call);
        }
        applies++;
        deltas += batch.writes().size();
        if (planted == Planted.NOT_PACKED) {
            var _ = real.call(new Requests.Apply(
                    call.placement(), batch.writes().getFirst().delta(), "", call.deadlineNanos()));
        }
        if (planted == Planted.JOIN_LOSES_CONTEXTS) {
            List<PackedWrites.Write> bare = batch.writes().stream()
                    .map(PackedWrites.Write::delta)
                    .map(delta -> new Delta(delta.key(), delta.leaves(), DotSet.of(delta.events()), delta.events()))
                    .map(delta -> new PackedWrites.Write(delta, ""))
                    .toList();
            return real.call(BatchFaults.carrying(
                    call,
                    new CommandBatch(
                            batch.id(),
                            batch.header().terms(),
                            batch.placement(),
                            new PackedWrites(bare),
                            batch.receipts())));
        }
        if (losesBatches) {
            lostBatches.add(batch);
            return planted == Planted.FINAL_AT_ONCE ? BatchFaults.acknowledged(call) : BatchFaults.lost();
        }
        return real.call(call);
    }

    @Test
    void aJobCostsOneBatchToEachReplicaAndOneSyncOfEachDiskForEachScript() {
        start(SimulatedCluster.Setup.of(3));
        takeLease("n1");
        runJob();

        assertThat(applies).isEqualTo(4);
        assertThat(deltas / 2).isLessThanOrEqualTo(15);
        assertThat(2 * remoteCalls)
                .as("messages, with the news of both commits")
                .isLessThanOrEqualTo(16);
        assertThat(syncs).isEqualTo(6);
    }

    /** FenceTest has the cost of leases. */
    private void takeLease(String node) {
        run(node, List.of("get a"));
        c.pass(20 * MILLI);
    }

    @Test
    void aJobCostsASingleNodeTwoSyncs() {
        start(SimulatedCluster.Setup.of(1));
        runJob();

        assertThat(syncs).isEqualTo(2);
    }

    /** Two scripts with 31 calls and 19 writes, as BullMQ has them. Their steps must not need the node's admission. */
    private void runJob() {
        List<String> adding = List.of(
                "incr id",
                "hget meta size",
                "exists job",
                "hset job data d",
                "xadd events * event added",
                "hmget meta paused limit",
                "lpush wait job",
                "zadd marker 0 0",
                "xadd events * event waiting",
                "set lock token",
                "rpop wait",
                "lpush active job");
        List<String> finishing = List.of(
                "exists job",
                "get lock",
                "del lock",
                "srem stalled job",
                "hmget job parent key",
                "lrem active -1 job",
                "hincrby job attempts 1",
                "zadd done 1 job",
                "hset job result r",
                "hset job finished 1",
                "xadd events * event completed",
                "zadd marker 0 1",
                "hget meta size",
                "zrange delayed 0 0",
                "llen active",
                "zpopmin marker",
                "hincrby meta count 1",
                "llen wait",
                "xadd events * event drained");
        c.commanded("id", "meta", "job", "events", "wait", "active", "marker", "lock", "done");
        ProgramClient client = client("n1");
        syncs = applies = deltas = remoteCalls = 0;
        for (List<String> lines : List.of(adding, finishing)) {
            Reply reply = c.await(client.script(List.of("wait", "active", "events"), keyspace -> {
                c.node("n1").replication().limitRequests(0);
                return call(keyspace, lines);
            }));
            assertThat(reply).isNotInstanceOf(Reply.Failed.class);
            c.node("n1").replication().limitRequests(100);
        }
        c.pass(5 * MILLI);
    }

    @Test
    void aPipelineOfAnotherNodeIsOneCallToTheHomeAndOneBatch() {
        start(SimulatedCluster.Setup.of(3));
        takeLease("n2");
        ProgramClient client = client("n2");
        syncs = applies = remoteCalls = 0;

        List<Reply> replies = c.await(client.pipeline(Stream.of(List.of("get a"), each("incr KEY"), each("get KEY"))
                .flatMap(List::stream)
                .toList()));
        c.pass(5 * MILLI);

        assertThat(replies.subList(1 + KEYS.size(), replies.size())).containsOnly(Reply.text("1"));
        assertThat(applies).isEqualTo(2);
        assertThat(remoteCalls).as("with the news of the commit").isEqualTo(5);
        assertThat(syncs).isEqualTo(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_ROLLBACK_LOG"})
    void aCrashUndoesTheWritesOfAnOpenScriptThatOtherBatchesHaveTakenToTheDisk(Planted fault) {
        start(SimulatedCluster.Setup.of(3));
        planted = fault;
        run("n1", each("set KEY old"));
        var _ = paused("n1", each("set KEY new").subList(0, 4));
        c.node("n1").kill();
        c.node("n1").start();
        c.settle();

        assertThat(Set.copyOf(run("n2", each("get KEY")))).hasSize(fault == Planted.NOTHING ? 1 : 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "JOIN_LOSES_CONTEXTS"})
    void theJoinedDeltasOfAScriptDoWhatItsWritesDid(Planted fault) {
        start(SimulatedCluster.Setup.of(3));
        run("n1", each("set KEY old"));
        c.pass(200 * MILLI);
        planted = fault;

        c.await(client("n1")
                .script(KEYS, keyspace -> call(keyspace, List.of("set a 1", "set a 2", "set b 1", "del b"))));

        c.pass(5 * MILLI);
        ScriptedNode replica = c.node("n3");
        assertThat(replica.has("a").equals(List.of("2")) && replica.has("b").isEmpty())
                .isEqualTo(fault == Planted.NOTHING);
    }

    @ParameterizedTest
    @CsvSource({"NOTHING, true", "NOTHING, false", "TWO_JOURNALS, true", "TWO_JOURNALS, false"})
    void aCrashAfterOneSyncLeavesAllOfAScriptOrPipeline(Planted fault, boolean isScript) {
        start(SimulatedCluster.Setup.of(1).withDataLoss());
        run("n1", each("set KEY old"));
        planted = fault;
        syncsLeft = 1;
        ProgramClient client = client("n1");

        c.await(
                isScript
                        ? client.script(KEYS, keyspace -> call(keyspace, each("set KEY new")))
                                .thenApply(List::of)
                        : client.pipeline(each("set KEY new")));
        c.node("n1").restart(_ -> syncsLeft = Integer.MAX_VALUE);

        assertThat(Set.copyOf(run("n1", each("get KEY")))).hasSize(fault == Planted.NOTHING ? 1 : 2);
    }

    @Test
    void aReadAtTheHomeWaitsForAWriteThatOtherReplicasShowAlready() {
        start(SimulatedCluster.Setup.of(3));
        run("n1", List.of("set a old"));
        c.pass(200 * MILLI);
        c.node("n1").machine().disk().slowDown(500 * MILLI);
        var _ = client("n1").pipeline(List.of("set a new"));
        c.pass(20 * MILLI);
        assertThat(c.node("n2").has("a")).containsExactly("new");

        assertThat(run("n1", List.of("get a"))).containsExactly(Reply.text("new"));
    }

    /** The delete lies behind the gap that the undone events leave in the clock, and only n1 has it. */
    @Test
    void aDeleteStaysWhenACrashUndoesAnEarlierScriptInItsPartition() {
        start(SimulatedCluster.Setup.of(3));
        var _ = paused("n1", each("set KEY new"));
        c.node("n1").put("deleted", "v");
        c.cut("n1", "n2", "n3");
        c.node("n1").at(Consistency.ONE).delete("deleted");
        c.node("n1").kill();
        c.heal();
        c.node("n1").start();
        c.settle();

        c.assertEverywhere("deleted");
        c.close();
    }

    @Test
    void aDiskThatHasLostTheCommitGetsTheWholeScriptBack() {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        run("n1", each("set KEY old"));
        Paused script = paused("n1", each("set KEY new"));
        SimulatedDisk.Copy copy = c.node("n1").machine().disk().copy();
        assertThat(script.finish()).isEqualTo(Reply.OK);

        c.node("n1").restart(disk -> disk.putBack(copy));
        c.settle();

        KEYS.forEach(key -> c.assertEverywhere(key, "new"));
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
            losesBatches = true;
            script.commit();
        }
        c.node(coordinator).kill();
        if (isCommitted) {
            takeLease("n2");
            losesBatches = false;
        }
        c.node(coordinator).start();
        c.pass(10 * SECOND);
        c.settle();

        assertThat(run("n1", reads)).isEqualTo(before);
        assertThat(run("n1", List.of("xadd f 1-2 x y"))).containsExactly(Reply.text("1-2"));
        c.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "FINAL_AT_ONCE", "NOT_PACKED"})
    void noPartOfAScriptLeavesTheHomeBeforeASecondReplicaHasAllOfIt(Planted fault) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        run("n1", each("set KEY 0"));
        planted = fault;
        losesBatches = true;
        onlyPartition = c.partitionOf("a");
        assertThat(paused("n1", each("incr KEY")).finish() instanceof Reply.Failed)
                .isEqualTo(fault == Planted.NOTHING);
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
        losesBatches = true;
        paused("n1", List.of("incr a", "set b new", "del c")).commit();
        c.pass(2 * MILLI);
        if (failure.equals("kill")) {
            c.node("n1").kill();
        } else {
            c.cut("n1", "n2", "n3");
            // Otherwise its node would run the script again.
            c.pass(6 * SECOND);
        }
        assertThat(run("n2", List.of("incr a"))).containsExactly(Reply.of(1));
        losesBatches = false;
        run("n2", List.of("del c"));
    }

    @ParameterizedTest
    @CsvSource({"true, NOTHING", "false, NOTHING", "false, NO_TERM"})
    void aLateCopyOfAVoidScriptIsNotTakenByARestartedReplica(boolean isUndone, Planted fault) {
        start(SimulatedCluster.Setup.of(3));
        leaveAScriptAtTheHome("cut");
        if (isUndone) {
            c.heal();
            c.settle();
        }
        c.node("n3").restart(_ -> {});
        c.pass(5 * SECOND);
        CommandBatch late = fault == Planted.NOTHING
                ? lostBatches.getFirst()
                : lostBatches.getFirst().in(new Term(99, 1));

        for (ScriptedNode node : c.nodes().subList(isUndone ? 0 : 1, 3)) {
            var _ = c.await(node.machine()
                    .storage()
                    .call(new BatchCall.Replicate(
                            late.placement(), late, List.of(), List.of(), false, node.deadlineNanos())));
        }
        c.pass(5 * SECOND);

        assertThat(c.nodes().subList(isUndone ? 0 : 1, 3))
                .map(node -> node.has("b"))
                .containsOnly(List.of(fault == Planted.NOTHING ? "old" : "new"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "cut"})
    void anOlderDiskOnWhichAVoidScriptIsStillTentativeDeletesNothing(String failure) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        leaveAScriptAtTheHome(failure);
        SimulatedDisk.Copy copy = c.node("n1").machine().disk().copy();
        c.heal();
        c.node("n1").start();
        c.pass(4 * SECOND);
        c.assertEverywhere("b", "old");

        c.node("n1").restart(disk -> disk.putBack(copy));
        c.pass(5 * SECOND);
        c.settle();
        c.assertEverywhere("b", "old");
        c.assertEverywhere("c");
        c.close();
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
        losesBatches = true;
        Paused script = paused(home, List.of("lpop a", "rpush a x", "rpush a y"));
        if (isCommitted) {
            script.commit();
        }
        c.node(home).kill();
        takeLease(other);
        losesBatches = false;
        c.node(home).start();
        c.pass(10 * SECOND);
        c.settle();

        assertThat(run(other, List.of("llen a", "lindex a 0"))).containsExactly(Reply.of(1), Reply.text("old"));
        c.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aScriptThatReachesOtherHomesWritesOnce(boolean commitsMidway) {
        start(SimulatedCluster.Setup.of(5));

        Reply reply = c.await(client("n1")
                .script(
                        List.of("a"),
                        keyspace -> call(keyspace, List.of("set a 0"))
                                .thenCompose(_ -> commitsMidway ? keyspace.commitSoFar() : keyspace.barrier())
                                .thenCompose(_ -> call(keyspace, each("incr KEY")))));

        assertThat(reply).isEqualTo(Reply.of(1));
        assertThat(run("n2", each("get KEY"))).containsOnly(Reply.text("1"));
        c.close();
    }

    @Test
    void aVoidScriptStaysVoidIfOnlyOneReplicaCanSaySo() {
        start(SimulatedCluster.Setup.of(3));
        leaveAScriptAtTheHome("kill");
        c.node("n3").kill();
        c.node("n1").start();
        c.pass(8 * SECOND);

        assertThat(run("n2", List.of("get a", "get b"))).containsExactly(Reply.text("1"), Reply.text("old"));
    }

    /** The crash leaves only the batch of the script, and the only other replica that holds it loses it. */
    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "VOID_IN_DOUBT"})
    void anAcknowledgedScriptIsNotVoidAfterALostDisk(Planted fault) {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        takeLease("n1");
        c.cut("n3", "n1", "n2");
        // A cut alone would only delay the script.
        isN3Deaf = true;
        Paused script = paused("n1", each("set KEY new"));
        syncsLeft = 2;
        assertThat(script.finish()).isEqualTo(Reply.OK);
        isN3Deaf = false;
        c.node("n1").kill();
        syncsLeft = Integer.MAX_VALUE;
        c.node("n2").kill();
        c.node("n2").machine().disk().lose();
        c.heal();
        c.node("n2").start();
        c.pass(5 * SECOND);
        takeLease("n3");
        assertThat(c.node("n3").has("a")).isEmpty();
        planted = fault;
        losesBatches = true;
        c.node("n1").start();
        c.pass(8 * SECOND);
        losesBatches = false;
        c.settle();

        KEYS.forEach(key -> assertKeptOnlyWithout(fault, key, "new"));
    }

    @Test
    void theLastScriptOfAHomeThatRestartsReachesAllReplicas() {
        start(SimulatedCluster.Setup.of(3).withDataLoss());
        losesNews = true;
        isN3Deaf = true;
        assertThat(paused("n1", each("set KEY new")).finish()).isEqualTo(Reply.OK);
        c.node("n1").kill();
        losesNews = false;
        isN3Deaf = false;
        onlyPartition = c.partitionOf("a");
        c.node("n1").start();
        c.pass(5 * SECOND);

        KEYS.forEach(key -> c.assertEverywhere(key, "new"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOTHING", "NO_RECOVERY"})
    void aHomeThatLeavesKeepsItsPartitionUntilItsLastScriptIsApplied(Planted fault) {
        start(SimulatedCluster.Setup.of(4));
        planted = fault;
        ScriptedNode home = c.node(c.node("n1")
                .replication()
                .home()
                .hostOf(Consistency.DEFAULT, 0, List.of(Bytes.utf8("a")))
                .orElseThrow()
                .name());
        losesNews = true;
        assertThat(paused(home.name(), List.of("rpush a x", "rpush a y")).finish())
                .isEqualTo(Reply.OK);

        c.await(home.machine().endpoint().services().members().leaveForGood(false));
        c.pass(20 * SECOND);
        assertThat(c.holdersOf("a")).contains(home.name());
        losesNews = false;
        c.pass(30 * SECOND);

        assertThat(home.machine().departure().isPresent()).isEqualTo(fault == Planted.NOTHING);
        assertThat(run(c.holdersOf("a").getFirst(), List.of("llen a"))).containsExactly(Reply.of(2));
    }

    @Test
    void aSlowScriptHoldsUpOnlyThoseWhoUseItsKeysAndSurvivesAPause() {
        start(SimulatedCluster.Setup.of(3));
        Paused script = paused("n1", each("set KEY new").subList(0, 4));
        CompletableFuture<?> read = c.node("n1")
                .replication()
                .read(new Operation.Read(
                        Key.of("a"), Consistency.ALL, c.node("n1").deadlineNanos()))
                .toCompletableFuture();

        assertThat(paused("n2", each("set KEY new").subList(4, 8)).finish()).isEqualTo(Reply.OK);
        c.node("n1").put("other", "v");
        assertThat(read).isNotDone();
        c.node("n1").pause(4 * SECOND);
        c.pass(8 * SECOND);

        assertThat(script.finish()).isEqualTo(Reply.OK);
        c.settle();
        KEYS.forEach(key -> c.assertEverywhere(key, "new"));
    }

    @Test
    void aScriptThatLosesItsQuorumInTheMiddleIsUndone() {
        start(SimulatedCluster.Setup.of(3));
        Paused script = paused("n1", each("set KEY new"));
        c.node("n2").kill();
        c.node("n3").kill();
        c.pass(SECOND);

        assertThat(script.finish()).asString().contains("TRYAGAIN");
        c.nodes().forEach(ScriptedNode::start);
        c.settle();
        KEYS.forEach(key -> c.assertEverywhere(key));
    }

    /** As the BZPOPMIN of a BullMQ worker does, among the scripts of a busy queue. */
    @Test
    void aCommandGetsItsTurnBetweenScriptsThatFollowEachOther() {
        c = SimulatedCluster.of(
                SimulatedCluster.Setup.of(3).with(StorageSettings.defaults(StorageSettings.Durability.SYNC, 1)));
        KEYS.forEach(c::commanded);
        c.pass(35 * SECOND);
        takeLease("n1");
        ProgramClient client = client("n1");
        List<CompletionStage<Reply>> scripts = Stream.generate(
                        () -> client.script(KEYS, keyspace -> call(keyspace, each("incr KEY"))))
                .limit(4 * Database.MAX_SCRIPTS)
                .toList();
        c.await(scripts.getFirst());

        assertThat(run("n1", List.of("incr h")).getFirst())
                .as("waits for at most one commit")
                .isIn(Reply.of(2), Reply.of(2 + Database.MAX_SCRIPTS));
        scripts.forEach(c::await);
        c.close();
    }

    @Test
    void ofTwoWritersInADeadlockOneIsUndoneAndRunsAgain() {
        start(SimulatedCluster.Setup.of(3));
        List<CompletionStage<Reply>> scripts = List.of(
                client("n2").script(List.of("a"), keyspace -> call(keyspace, each("incr KEY"))),
                client("n3")
                        .script(
                                List.of("h"),
                                keyspace -> call(keyspace, each("incr KEY").reversed())));

        assertThat(scripts.stream().map(c::await)).containsExactlyInAnyOrder(Reply.of(1), Reply.of(2));
        assertThat(run("n1", each("get KEY"))).containsOnly(Reply.text("2"));
        c.close();
    }

    @Test
    void aScriptGoesOnAtAHomeThatLacksElementsWhichNoMajorityHas() {
        start(SimulatedCluster.Setup.of(3));
        homeLacksElements = true;

        assertThat(c.await(client("n1").script(KEYS, keyspace -> call(keyspace, each("incr KEY")))))
                .isEqualTo(Reply.of(1));
        c.settle();
        assertThat(run("n1", each("get KEY"))).containsOnly(Reply.text("1"));
        c.close();
    }

    @Test
    void aScriptBeyondTheMemoryIsUndoneAsAWhole() {
        start(SimulatedCluster.Setup.of(1));
        String half = "v".repeat(1 << 19);
        List<String> lines = new ArrayList<>(List.of("set a first"));
        lines.addAll(Collections.nCopies((int) (StagedWrites.MAX_ATOMIC_BYTES / half.length() / 2), "set b " + half));
        lines.add("set c last");
        var _ = paused("n1", lines);
        c.node("n1").restart(_ -> {});

        assertThat(run("n1", List.of("get a", "get c"))).containsExactly(Reply.NIL, Reply.NIL);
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

        /** Returns when the home has sealed the script, and its first call to a replica is lost. */
        void commit() {
            computed.complete(Reply.OK);
            c.passUntil(() -> !lostBatches.isEmpty());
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
