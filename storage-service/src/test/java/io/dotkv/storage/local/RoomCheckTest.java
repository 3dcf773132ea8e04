package io.dotkv.storage.local;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.deleting;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.putting;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Marks;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.system.SystemClock;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.StorageRig;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.engine.Room;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.system.ThreadWorkers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a storage takes and refuses at each level of fullness. */
class RoomCheckTest {
    private static final long FULL = 1000;
    private static final long OVERFULL = 1100;
    private static final long EXHAUSTED = 1200;
    private static final Actor PEER = new Actor(2, 1);
    private static final PartitionId PARTITION = new PartitionId(0);

    private volatile long usedBytes;
    private volatile boolean isDiskFull;
    private long counter;

    private final Engine engine = new ForwardingEngine(new HeapEngine()) {
        @Override
        public Room room() {
            return new Room(usedBytes, FULL, 300);
        }

        @Override
        public boolean isDiskFull() {
            return isDiskFull;
        }

        @Override
        public @Nullable String whyFull() {
            return isDiskFull || room().isFull() ? "delete keys" : null;
        }
    };

    private final LocalStorage storage = new LocalStorage(
            engine,
            new MemoryIdentityStore(),
            StorageRig.settings(StorageSettings.Durability.SYNC),
            new StoragePorts(new SystemClock(), new SeededRandom(1), "boot", new ThreadWorkers(), _ -> {}));

    @BeforeEach
    void start() {
        done(storage.call(new Requests.Assume(StorageRig.ofOnePartition(1, 0))));
    }

    @AfterEach
    void stop() {
        storage.close();
    }

    @Test
    void aFullStorageRefusesPutsAndHintsAndGoesOnWithReadsDeletesAndReplicas() {
        done(mutate(putting("a", "1")));
        usedBytes = FULL;

        assertFull(mutate(putting("b", "2")));
        assertFull(storage.call(new Requests.KeepHint(1, 2, put("c", 10), "id", soon())));
        done(apply(put("d", 10)));
        assertThat(leaves("a")).hasSize(1);
        done(mutate(deleting("a")));
        assertThat(leaves("a")).isEmpty();

        usedBytes = FULL - 1;
        done(mutate(putting("b", "2")));
    }

    @Test
    void aReplicaWithoutDiskTakesADeleteThatLeavesARecord() {
        Delta put = put("a", 10);
        done(apply(put));
        isDiskFull = true;
        Dot dot = new Dot(PEER, ++counter);
        Leaf mark = Marks.removalOf(put.leaves().getFirst(), dot, 1);

        done(apply(new Delta(put.key(), List.of(mark), put.context().with(dot), List.of(dot))));

        assertThat(leaves("a")).containsExactly(mark);
    }

    @Test
    void aFullStorageRefusesNewEntriesOfAStreamButLetsItBeEmptied() {
        Assignment old = StorageRig.ofOnePartition(1, 0);
        done(storage.call(new Requests.Assume(new Assignment(
                old.clusterId(),
                old.node(),
                1,
                1,
                0,
                1,
                1,
                old.held(),
                List.of(),
                old.retirements(),
                Feature.CURRENT_FORMAT))));
        Stream.of("xadd 1 f v", "xadd 2 f v", ".xgroup-create g 0").forEach(line -> done(execute(line)));
        usedBytes = FULL;

        Stream.of(".xreadgroup g c > 1", "xack g 1", "xdel 1", ".xtrim 0 maxlen 0")
                .forEach(line -> done(execute(line)));
        assertRefused(execute("xadd 3 f v"), Refusal.Reason.OVERLOADED, Room.FULL);
        assertThat(done(execute("xlen")).getFirst().reply()).isEqualTo(Reply.of(0));
    }

    @Test
    void anOverfullStorageTakesFromReplicasOnlyWhatAddsNextToNothing() {
        Delta first = put("a", 1000);
        done(apply(first));
        usedBytes = OVERFULL;

        assertFull(apply(put("b", 1)));
        assertFull(apply(put("a", 1)));
        assertFull(apply(put("a", 2000, first)));
        Delta second = put("a", 1020, first);
        done(apply(second));
        done(apply(delete("a", second)));
        done(apply(delete("absent")));
        assertThat(leaves("a")).isEmpty();
    }

    @Test
    void withItsReserveNearlyGoneItTakesOnlyWhatRemovesSomething() {
        Delta stored = put("a", 10);
        done(apply(stored));
        done(mutate(putting("b", "1")));
        usedBytes = EXHAUSTED;

        assertFull(apply(delete("absent")));
        assertFull(mutate(deleting("absent")));
        assertFull(apply(put("a", 11, stored)));
        assertFull(apply(put("a", 10, stored)));
        assertFull(apply(put("a", 1, stored)));
        assertFull(mutate(renewing("b")));
        assertFull(propose(Transaction.of(new Transaction.Expire(Bytes.utf8("k"), 1000))));
        done(apply(delete("a", stored)));
        done(mutate(deleting("b")));
    }

    @Test
    void withItsReserveNearlyGoneItRewritesNoRowForTheRemovalOfAPart() {
        Delta one = put("a", 10);
        Delta other = put("a", 10);
        done(apply(one));
        done(apply(other));
        usedBytes = EXHAUSTED;

        assertFull(apply(delete("a", one)));
        done(apply(delete("a", one, other)));
    }

    @Test
    void withItsReserveNearlyGoneItAcceptsOnlyProposalsThatItHasOrThatAreSmaller() {
        Delta stored = put("ignored", 100);
        done(accept(stored, 0));
        usedBytes = EXHAUSTED;

        done(accept(stored, 0));
        assertFull(accept(put("ignored", 100, stored), 0));
        done(accept(put("ignored", 10, stored), 0));
    }

    @Test
    void aPullBringsAnOverfullStorageItsDeletesAndLeavesTheRestMissing() {
        Delta stored = put("b", 10);
        done(apply(stored));
        usedBytes = OVERFULL;
        Delta missed = put("a", 10);
        List<Delta> deltas = List.of(missed, delete("b", stored));

        done(absorb(deltas, Optional.empty()));

        assertThat(leaves("a")).isEmpty();
        assertThat(leaves("b")).isEmpty();
        DotSet clock =
                done(storage.call(new Requests.Clocks(Set.of()))).getFirst().clock();
        assertThat(clock.contains(missed.events().getFirst())).isFalse();
        assertFull(absorb(deltas, Optional.of(new PullMessage.KeyRange(Bytes.EMPTY, Optional.empty(), clock))));

        usedBytes = FULL;
        done(absorb(deltas, Optional.empty()));
        assertThat(leaves("a")).hasSize(1);
    }

    @Test
    void strictKeysCanBeReadAndDeletedAndNotPut() {
        Bytes key = Bytes.utf8("k");
        usedBytes = OVERFULL;

        assertFull(propose(Transaction.of(new Transaction.Put(key, key, 0))));
        assertFull(propose(Transaction.of(new Transaction.Increment(key, 1, 0, 9, 0))));
        Delta proposal = put("ignored", 10);
        assertFull(paxos(new PaxosCall.Accept(new Row(proposal.leaves(), proposal.context()), 0)));
        done(paxos(new PaxosCall.Accept(Row.EMPTY, 0)));
        done(propose(Transaction.READ));
        done(propose(Transaction.of(new Transaction.Delete(key))));
    }

    @Test
    void queuedWritesCountAgainstTheDisk() {
        Engine nearlyFull = new ForwardingEngine(engine) {
            @Override
            public long spareDiskBytes() {
                return 20 << 20;
            }
        };

        assertThat(new RoomCheck(nearlyFull, () -> 20 << 20).isLeft()).isTrue();
        assertThat(new RoomCheck(nearlyFull, () -> 30 << 20).isLeft()).isFalse();
    }

    @Test
    void anEngineWhoseDiskIsFullTakesNothingNewFromAnybody() {
        Delta stored = put("c", 10);
        done(apply(stored));
        isDiskFull = true;
        Until.isTrue(
                "puts are refused",
                () -> mutate(putting("a", "1")).toCompletableFuture().join() instanceof Outcome.Refused);

        assertFull(apply(put("b", 1)));
        assertFull(apply(put("c", 10, stored)));
        usedBytes = FULL;
        assertFull(apply(put("c", 10, stored)));
        assertFull(mutate(renewing("c")));
        assertFull(accept(put("ignored", 10), 0));
        done(accept(put("ignored", 10), 1));
        done(apply(delete("c", stored)));
        done(apply(delete("absent")));
        done(mutate(deleting("a")));
    }

    private static Requests.Mutate renewing(String key) {
        return new Requests.Mutate(1, Key.of(key), new Mutation.Typed<>(Update.renewal(0)), "", soon());
    }

    private CompletionStage<Outcome<PaxosReply>> accept(Delta proposal, long deletedVersion) {
        return paxos(new PaxosCall.Accept(new Row(proposal.leaves(), proposal.context()), deletedVersion));
    }

    private static void assertFull(CompletionStage<? extends Outcome<?>> answer) {
        assertRefused(answer, Refusal.Reason.OVERLOADED, "node n1: the storage is full: delete keys");
    }

    private CompletionStage<Outcome<Confirmation>> mutate(Requests.Mutate request) {
        StorageRig.Told told = new StorageRig.Told();
        storage.mutate(request, told);
        return told.ended;
    }

    private CompletionStage<Outcome<Confirmation>> apply(Delta delta) {
        return storage.call(new Requests.Apply(1, delta, "write " + delta.events(), soon()));
    }

    private CompletionStage<Outcome<Integer>> absorb(List<Delta> deltas, Optional<PullMessage.KeyRange> whole) {
        return storage.call(
                new Requests.Absorb(new PullMessage.Rows(PARTITION, 1, deltas, whole, DotSet.EMPTY, List.of())));
    }

    private CompletionStage<Outcome<PaxosReply>> propose(Transaction transaction) {
        return paxos(new PaxosCall.Propose(1, 1, transaction, TransactionId.NONE, List.of()));
    }

    private CompletionStage<Outcome<PaxosReply>> paxos(PaxosCall.Step step) {
        Key group = KeySpace.KEYS.row(Bytes.utf8("k"));
        return storage.call(new Requests.Paxos(new PaxosCall(1, group, PartitionBallot.NONE, step, soon())));
    }

    private CompletionStage<Outcome<List<Execution>>> execute(String line) {
        String[] words = line.split(" ", -1);
        Command command = Command.of(
                Verbs.named(words[0]),
                Key.of("s"),
                Stream.of(words).skip(1).map(Bytes::utf8).toArray(Bytes[]::new));
        Requests.Execute.Mode mode =
                new Requests.Execute.Mode(Requests.Execute.Retries.NONE, Requests.Execute.Durability.AT_ONCE);
        return storage.call(new Requests.Execute(1, List.of(command), new CommandId(1, ++counter), 0, 0, mode, soon()));
    }

    private List<Leaf> leaves(String key) {
        return done(storage.call(reading(key))).leaves();
    }

    private Delta put(String key, int valueBytes, Delta... replaced) {
        Delta event = delete(key, replaced);
        Leaf leaf = new Leaf(
                event.events().getFirst(), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.wrap(new byte[valueBytes]), 0);
        return new Delta(event.key(), List.of(leaf), event.context(), event.events());
    }

    private Delta delete(String key, Delta... replaced) {
        Dot dot = new Dot(PEER, ++counter);
        List<Dot> covered = new ArrayList<>(List.of(dot));
        for (Delta each : replaced) {
            covered.addAll(each.events());
        }
        return new Delta(Key.of(key), List.of(), DotSet.of(covered), List.of(dot));
    }
}
