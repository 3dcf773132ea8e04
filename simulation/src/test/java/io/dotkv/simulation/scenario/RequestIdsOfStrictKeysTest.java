package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.replication.strict.paxos.Chosen;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.SimulatedCluster.Setup;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.simulation.machine.SimulatedDisk;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.Receipt;
import io.dotkv.storage.api.strict.ReceiptPages;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A strict key that gets a new request id with each write. */
@Tag("simulation")
class RequestIdsOfStrictKeysTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Key ROW = KeySpace.KEYS.row(KEY);
    private static final Transaction ADD = Transaction.of(new Transaction.Increment(KEY, 1, 0, Long.MAX_VALUE, 0));
    private static final int AT_ONCE = 32;

    /** The sum that each id got. */
    private final List<Long> sums = new ArrayList<>();

    private String hasUnreadablePages = "";
    private int failedReads;
    private long calls;
    private long sentBytes;
    private long syncs;
    private final SimulatedCluster c =
            SimulatedCluster.of(Setup.of(3).withLateNodes(1).withDataLoss().with(new FaultHooks() {
                @Override
                public Storage client(NodeId caller, NodeId node, Storage storage) {
                    return counting(storage);
                }

                @Override
                public Engine engine(NodeId node, Engine engine) {
                    return watched(node, engine);
                }
            }));
    private final ScriptedNode n1 = c.node("n1");

    @AfterEach
    void close() {
        c.close();
    }

    private Storage counting(Storage storage) {
        return new TamperedStorage(storage).on(Requests.Paxos.class, request -> {
            calls++;
            sentBytes += request.call().step() instanceof PaxosCall.Accept accept
                    ? Leaf.sizeBytes(accept.row().leaves())
                    : 0;
            return storage.call(request);
        });
    }

    private Engine watched(NodeId node, Engine real) {
        return new ForwardingEngine(real) {
            @Override
            public void write(Batch batch, boolean sync) {
                syncs += sync ? 1 : 0;
                super.write(batch, sync);
            }

            @Override
            public Cursor scan(byte[] from, byte[] to) {
                if (node.name().equals(hasUnreadablePages)
                        && com.google.common.primitives.Bytes.indexOf(
                                        from, KeySpace.RECEIPTS.prefix().array())
                                >= 0) {
                    failedReads++;
                    throw new DamagedDataException("a bad sector", new IOException());
                }
                return super.scan(from, to);
            }
        };
    }

    private static CompletionStage<Result<Chosen>> add(ScriptedNode node, TransactionId id) {
        return node.replication().strict().write(ROW, ADD, id, node.deadlineNanos());
    }

    private long sum(CompletionStage<Result<Chosen>> added) {
        return c.done(added).receipt().orElseThrow().numbers().getFirst();
    }

    private void write(int count, List<ScriptedNode> through) {
        for (int left = count; left > 0; left -= AT_ONCE) {
            IntStream.range(sums.size(), sums.size() + AT_ONCE)
                    .mapToObj(id -> add(through.get(id % through.size()), TransactionId.of("id-" + id)))
                    .toList()
                    .forEach(added -> sums.add(sum(added)));
        }
    }

    private void write(int count) {
        write(count, c.nodes().subList(0, 3));
    }

    private void assertRetriesCountOnce(ScriptedNode through) {
        for (int id = 0; id < sums.size(); id += 61) {
            assertThat(sum(add(through, TransactionId.of("id-" + id)))).isEqualTo(sums.get(id));
        }
        write(AT_ONCE, List.of(through));
        assertThat(sums).doesNotHaveDuplicates().allMatch(sum -> sum <= sums.size());
    }

    private Leaf stored() {
        return n1.rows(ROW.bytes()).getFirst().row().leaves().getFirst();
    }

    private ScriptedNode proposer() {
        Chosen read = c.done(n1.replication().strict().settle(ROW, n1.deadlineNanos()));
        return c.nodes().get(read.ballot().node() - 1);
    }

    private List<ScriptedNode> besides(ScriptedNode node) {
        return c.nodes().stream().limit(3).filter(other -> !other.equals(node)).toList();
    }

    @Test
    void itsRowDoesNotGrowAndRetriesCountOnce() {
        long sinceNanos = c.nowNanos();
        for (int part = 0; part < 7; part++) {
            write(640);
            assertThat(stored().sizeBytes()).isLessThan(10_000);
        }
        assertThat(c.nowNanos() - sinceNanos).isLessThan(3 * SECOND);
        c.pass(55 * SECOND);
        assertRetriesCountOnce(c.node("n2"));
        Transaction other = Transaction.of(new Transaction.Delete(KEY));
        assertThatThrownBy(() -> c.done(
                        n1.replication().strict().write(ROW, other, TransactionId.of("id-1"), n1.deadlineNanos())))
                .hasMessageContaining("another change");
    }

    /** A write is one proposal and three accepts. It waits for no other write, and shares its syncs with them. */
    @Test
    void concurrentWritesTakeOneRoundEachAndShareTheirSyncs() {
        write(640);
        calls = 0;
        sentBytes = 0;
        syncs = 0;

        write(1280);

        assertThat(calls / 1280.0).isBetween(4.0, 4.2);
        assertThat(syncs / 1280.0).as("of three replicas").isStrictlyBetween(0.0, 1.0);
        assertThat(sentBytes / 1280).isLessThan(8_000);
    }

    @Test
    void aProposerThatCannotReadThePagesLeavesTheKeyToAnother() {
        write(AT_ONCE);
        ScriptedNode first = proposer();
        hasUnreadablePages = first.name();

        write(640);

        assertThat(failedReads).isPositive();
        assertThat(proposer()).isNotEqualTo(first);
        assertThat(first.machine().isUp()).isTrue();
        assertRetriesCountOnce(first);
    }

    @Test
    void anIdOfOneGroupIsNewInAnother() {
        List<Key> rows = IntStream.range(0, SimulatedCluster.PARTITIONS + 1)
                .mapToObj(group -> KeySpace.KEYS.row(Bytes.utf8("g" + group)))
                .toList();
        for (Key row : rows) {
            for (int id = 0; id < 300; id++) {
                String text = (id < 200 ? row.toString() : "") + id;
                assertThat(sum(n1.replication().strict().write(row, ADD, TransactionId.of(text), n1.deadlineNanos())))
                        .isEqualTo(id + 1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"proposer dies", "all restart", "disk is lost", "partitions move", "wall clocks jump"})
    void retriesCountOnceAfter(String fault) {
        write(640);
        ScriptedNode proposer = proposer();
        switch (fault) {
            case "proposer dies" -> proposer.kill();
            case "disk is lost" -> proposer.restart(SimulatedDisk::lose);
            case "all restart" -> {
                c.nodes().subList(0, 3).forEach(ScriptedNode::kill);
                c.nodes().subList(0, 3).forEach(ScriptedNode::start);
                c.awaitReady();
            }
            case "partitions move" -> {
                c.node("n4").start();
                c.passUntil(() -> c.holdersOf("k").contains("n4"));
                c.awaitMoves();
            }
            default -> {
                c.nodes().forEach(node -> node.machine().clock().jump(3_600_000));
                proposer.kill();
                c.pass(30 * SECOND);
            }
        }
        assertRetriesCountOnce(besides(proposer).getFirst());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 13_800, 14_200, 3_600_000})
    void anAttemptThatSleepsLongerThanItsReceiptLivesIsNotAppliedAgain(long setBackMillis) {
        write(AT_ONCE);
        ScriptedNode awake = proposer();
        ScriptedNode sleeper = besides(awake).getFirst();
        TransactionId id = new TransactionId(1, 0, 0, 12_000);
        c.cut(sleeper.name(), awake.name());
        var first = add(sleeper, id);
        sleeper.sleep(14 * SECOND);
        sleeper.machine().clock().jump(-setBackMillis);
        c.disconnect(sleeper.name(), awake.name());
        c.heal();
        assertThat(sum(add(awake, id))).isEqualTo(AT_ONCE + 1);
        c.pass(13 * SECOND);
        assertThat(c.done(add(awake, TransactionId.NONE)).group().receipt(id)).isEmpty();

        Result<Chosen> woken = c.await(first);

        assertThat(sum(add(sleeper, TransactionId.NONE))).isEqualTo(AT_ONCE + 3);
        assertThat(woken).isInstanceOf(Result.Unknown.class);
    }

    @Test
    void aWriteThatIsProposedSucceedsThoughTheWallClockIsSetForward() {
        write(AT_ONCE);
        ScriptedNode coordinator = besides(proposer()).getFirst();
        var added = add(coordinator, TransactionId.NONE);
        coordinator.machine().clock().jump(3_600_000);

        assertThat(sum(added)).isEqualTo(AT_ONCE + 1);
    }

    @Test
    void aProposerThatHasMissedThePagesAppliesNoRetry() {
        write(AT_ONCE);
        ScriptedNode first = proposer();
        first.kill();
        write(640, besides(first));
        besides(first).getFirst().kill();
        first.start();
        c.passUntil(() -> first.machine().isUp());
        ScriptedNode survivor = besides(first).getLast();
        var retry = add(survivor, TransactionId.of("id-100"));
        assertThat(sum(retry)).isEqualTo(sums.get(100));
        assertRetriesCountOnce(survivor);
    }

    @Test
    void aDeletedKeyKeepsItsIdsAndThenLeavesNoRows() {
        write(640);
        c.done(n1.replication().strict().write(ROW, Transaction.of(new Transaction.Delete(KEY)), n1.deadlineNanos()));
        c.pass(55 * SECOND);
        Chosen retry = c.done(add(n1, TransactionId.of("id-0")));
        assertThat(retry.group().entries()).isEmpty();
        c.pass(120 * SECOND);
        c.nodes()
                .subList(0, 3)
                .forEach(node -> assertThat(node.rows(Key.RESERVED)).isEmpty());
    }

    @Test
    void aFullGroupAsksForARetryAndMakesRoom() {
        // Only a page can be filled with one write. Otherwise it is a group like any other.
        Key row = ReceiptPages.newRow(ROW, 0, any -> new PartitionId(0));
        List<Receipt> receipts = IntStream.range(0, 4096)
                .mapToObj(id -> new Receipt(TransactionId.of("old-" + id), 0, Receipt.Status.APPLIED, 1, List.of()))
                .toList();
        StrictKeys keys = n1.replication().strict();
        c.done(keys.write(row, Transaction.of(new Transaction.Archive(receipts)), n1.deadlineNanos()));

        assertThatThrownBy(() -> c.done(keys.write(row, ADD, TransactionId.of("new"), n1.deadlineNanos())))
                .hasMessageContaining("OVERLOADED");
        c.pass(SECOND / 5);
        assertThat(sum(keys.write(row, ADD, TransactionId.of("new"), n1.deadlineNanos())))
                .isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "job#1"})
    void idsOfDifferentUsersDoNotCollide(String id) {
        long ofAnn = sum(add(n1, TransactionId.of(id).ofUser("ann")));
        write(640);
        long ofBen = sum(add(n1, TransactionId.of(id).ofUser("ben")));
        assertThat(ofBen).isEqualTo(642);
        sum(add(n1, TransactionId.of("job#2").ofUser("cem")));
        assertThat(sum(add(c.node("n2"), TransactionId.of(id).ofUser("ann")))).isEqualTo(ofAnn);
        assertThat(sum(add(c.node("n3"), TransactionId.of(id).ofUser("ben")))).isEqualTo(ofBen);
    }
}
