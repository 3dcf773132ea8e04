package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirement.State;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.simulated.CrashableEngine;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The retirement of an actor at one replica, step by step: Ann's, whose node is number 1, in its first boot. */
class ActorRetirementTest {
    private static final Actor SECOND_BOOT = new Actor(1, 2);
    private static final Retirements RAISED = Retirements.NONE.withFloor(SECOND_BOOT);
    private static final Key CART = Key.of("cart");

    private final Peer ann = new Peer(1);
    private final Peer bob = new Peer(2);
    private long version;
    private long nowNanos;

    private void tell(Peer peer, Retirements agreed) {
        peer.replica.maintenance().agreed(agreed.at(++version), peer.actor());
        peer.retire();
        peer.write();
    }

    private void open(Peer peer, DotSet ends) {
        tell(peer, Retirements.NONE.with(retirement(State.OPEN, ends)));
    }

    private void commit(Peer peer, DotSet ends) {
        tell(peer, Retirements.NONE.with(retirement(State.COMMITTED, ends)));
    }

    private static Retirement retirement(State state, DotSet ends) {
        return new Retirement(SECOND_BOOT, 7, state, new TreeMap<>(Map.of(Peer.PARTITION, ends)));
    }

    private DotSet former(Peer peer) {
        return peer.clock().before(SECOND_BOOT);
    }

    @Test
    void whoHasTheEndsPromisesAndTakesNothingBeyondThem() {
        Delta first = ann.put("cart", "apples");
        Delta late = ann.put("box", "pears");
        bob.apply(first);
        ann.restart();
        open(bob, former(bob));
        assertThat(bob.asking().promises()).hasSize(1);
        bob.apply(late);
        assertThat(bob.values("box")).isEmpty();
        assertThat(former(bob)).isEqualTo(DotSet.of(first.events()));
        bob.restart();
        assertThat(bob.asking().promises()).hasSize(1);
        bob.apply(late);
        assertThat(bob.values("box")).isEmpty();
    }

    @Test
    void rowsThatOnlyWaitForTheEndOfAPullAreNotReadForIt() {
        Peer cyd = new Peer(3, 2, 0);
        bob.apply(ann.put("cart", "apples"));
        IntStream.range(0, 500).forEach(key -> bob.apply(cyd.put("key" + key, "value")));
        IntStream.range(0, 500).forEach(key -> cyd.delete("key" + key));
        List<PullMessage> answer = cyd.checkpoint().answer(bob.asking());
        answer.subList(0, answer.size() - 1).forEach(bob::absorb);
        assertThat(bob.stored("key7").context().isEmpty()).isFalse();
        ann.restart();
        open(bob, former(bob));
        long before = bob.model().reads();

        commit(bob, former(bob));

        assertThat(bob.clock().floorOf(1)).isEqualTo(2);
        assertThat(bob.model().reads() - before).isLessThan(10);
    }

    /** Ann's first put has reached Bob by a repair, so without its name, and Ann has been restarted. */
    private Delta cameWithoutItsName() {
        Delta put = ann.mutate(CART, Bytes.utf8("apples"), Optional.empty(), WriteId.of("request 1", CART))
                .delta();
        bob.takes(put, null);
        ann.restart();
        return put;
    }

    @Test
    void whoLooksForANameDoesNotPromiseBeforeItIsTold() {
        Delta put = cameWithoutItsName();
        open(bob, former(bob));
        assertThat(bob.asking().promises()).isEmpty();
        bob.pull(ann);
        open(bob, former(bob));
        assertThat(bob.asking().promises()).hasSize(1);
        assertThat(bob.replica.localWrites().known(WriteId.of("request 1", CART)))
                .isEqualTo(put.events());
    }

    @Test
    void whoLooksForANameThatNobodyTellsPromisesAfterAMinute() {
        var _ = cameWithoutItsName();
        for (int second = 0; second < 59; second++) {
            open(bob, former(bob));
        }
        assertThat(bob.asking().promises()).isEmpty();
        for (int second = 0; second < 3; second++) {
            open(bob, former(bob));
        }
        assertThat(bob.asking().promises()).hasSize(1);
    }

    @Test
    void whoHasOtherDotsDoesNotPromise() {
        Delta first = ann.put("cart", "apples");
        ann.put("box", "pears");
        bob.apply(first);
        ann.restart();
        open(bob, former(ann));
        assertThat(bob.asking().promises()).isEmpty();
        bob.pull(ann);
        open(bob, former(ann));
        assertThat(bob.asking().promises()).hasSize(1);
    }

    @Test
    void anAttemptThatIsGivenUpBindsNobodyAndAnOlderAgreementUndoesNothing() {
        Delta first = ann.put("cart", "apples");
        Delta late = ann.put("box", "pears");
        bob.apply(first);
        ann.restart();
        open(bob, former(bob));
        version -= 2;
        tell(bob, Retirements.NONE);
        assertThat(bob.asking().promises()).hasSize(1);
        version += 5;
        tell(bob, Retirements.NONE);
        assertThat(bob.asking().promises()).isEmpty();
        assertThat(bob.apply(late).values("box")).containsExactly("pears");
    }

    @Test
    void aRetiredActorLeavesAFloorAndNothingElse() {
        bob.apply(ann.put("cart", "apples"), ann.delete("cart"));
        ann.restart();
        retire(bob);
        assertThat(bob.clock()).isEqualTo(DotSet.allBelow(SECOND_BOOT));
        assertThat(bob.replica.reading().logRecords()).isZero();
        assertThat(Host.STORE.pruned(bob.engine)).isEqualTo(DotSet.EMPTY);
        tell(bob, RAISED);
        assertThat(bob.asking().promises()).isEmpty();
        bob.restart();
        assertThat(bob.clock()).isEqualTo(DotSet.allBelow(SECOND_BOOT));
    }

    private void retire(Peer peer) {
        DotSet ends = former(peer);
        open(peer, ends);
        commit(peer, ends);
        assertThat(peer.clock().floorOf(1)).isEqualTo(2);
    }

    @Test
    void aRemovalAndAPutSpareTheElementsOfRetiredActors() throws MalformedException {
        Key cart = Key.of("cart");
        Place set = new Place(List.of(), DataType.ADD_WINS_SET);
        for (String name : List.of("apples", "pears", "plums")) {
            bob.apply(ann.update(cart, new Step(set, new TypeChange.Add(Bytes.utf8(name))))
                    .delta());
        }
        ann.restart();
        retire(ann);
        retire(bob);
        bob.apply(
                ann.put("cart", "a note"),
                ann.update(cart, new Step(set, new TypeChange.Remove(Bytes.utf8("apples"))))
                        .delta());
        bob.apply(ann.put("cart", "another note", plainContext(ann.row(cart))));
        for (Peer peer : List.of(ann, bob)) {
            Content content = Content.of(peer.row(cart).leaves());
            assertThat(content.addWinsSet()).containsExactly(Bytes.utf8("pears"), Bytes.utf8("plums"));
            assertThat(content.values()).containsExactly(Bytes.utf8("another note"));
        }
        assertThat(bob.strip().stored(cart)).isEqualTo(ann.strip().stored(cart));
        assertThat(bob.stored(cart).context()).isEqualTo(DotSet.EMPTY);
    }

    /** Otherwise whoever keeps that write for Cyd would offer it again and again. */
    @Test
    void aWriteThatCarriesARetiredLeafIsConfirmedOnceAPullHasBroughtIt() throws Exception {
        Peer cyd = new Peer(3);
        Place set = new Place(List.of(), DataType.ADD_WINS_SET);
        for (String name : List.of("apples", "pears")) {
            Delta added = ann.update(CART, new Step(set, new TypeChange.Add(Bytes.utf8(name))))
                    .delta();
            bob.apply(added);
            cyd.apply(added);
        }
        bob.replica.maintenance().peers().others(List.of(1, 3));
        Delta kept = bob.update(CART, new Step(set, new TypeChange.Remove(Bytes.utf8("pears"))))
                .delta();
        var _ = cyd.update(CART, new Step(set, new TypeChange.Remove(Bytes.utf8("apples"))));
        ann.restart();
        retire(cyd);
        WriteId name = WriteId.of("request 1", CART);
        assertThat(cyd.replica.replicatedWrites().apply(kept, name)).isNegative();

        cyd.pull(bob);

        assertThat(cyd.replica.replicatedWrites().apply(kept, name)).isZero();
        assertThat(cyd.row(CART).leaves()).isEmpty();
    }

    private static DotSet plainContext(Row row) {
        return new VersionVector(row.context()).sparingTypes(row.leaves()).dots();
    }

    @Test
    void aWriteOfARetiredActorIsRecognisedWhetherItWasAppliedOrNot() {
        Delta taken = ann.put("cart", "apples");
        Delta lost = ann.put("box", "pears");
        bob.apply(taken);
        ann.loseDisk();
        retire(bob);
        Delta later = ann.put("box", "plums");
        assertThat(Stream.of(taken, lost, later)
                        .map(put -> bob.replica.replicatedWrites().areRetired(put.events())))
                .containsExactly(true, true, false);
    }

    @Test
    void whoIsAboutToRetireAnActorGetsNoFullAnswer() {
        bob.apply(ann.put("cart", "apples"));
        ann.restart();
        retire(bob);
        bob.put("box", "pears");
        List<PullMessage> messages = bob.answer(ann.asking());
        assertThat(messages.getLast())
                .isInstanceOfSatisfying(
                        PullMessage.End.class, end -> assertThat(end.full()).isFalse());
        messages.forEach(ann::absorb);
        assertThat(ann.values("box")).containsExactly("pears");
    }

    /** Nothing of an actor that was retired while Cyd was away comes back. */
    @Test
    void whoIsBehindAFloorGetsAFullAnswer() {
        Peer cyd = new Peer(3);
        Delta apples = ann.put("cart", "apples");
        cyd.apply(apples);
        bob.apply(apples, ann.delete("cart"));
        ann.restart();
        retire(bob);
        tell(bob, RAISED);
        cyd.pull(bob);
        assertThat(cyd.values("cart")).isEmpty();
        assertThat(cyd.clock()).isEqualTo(bob.clock());
        bob.pull(cyd);
        assertThat(bob.values("cart")).isEmpty();
    }

    /** Ann's delete reached nobody but Bob's row, and Ann's disk is gone. Cyd has the value. */
    private Peer losesADeletionThatBobShows() {
        Delta apples = ann.put("cart", "apples");
        bob.apply(apples);
        ann.delete("cart");
        // As a read repair brings it: the row, and no event.
        Row row = ann.row("cart");
        bob.apply(new Delta(apples.key(), row.leaves(), row.context(), List.of()));
        ann.loseDisk();
        return new Peer(3).apply(apples);
    }

    @Test
    void aRowThatShowsWhatADiscardedEventDidIsWrittenAnew() {
        Peer cyd = losesADeletionThatBobShows();
        assertThat(bob.values("cart")).isEmpty();
        assertThat(cyd.values("cart")).containsExactly("apples");
        retire(bob);
        retire(cyd);
        cyd.pull(bob);
        assertThat(cyd.values("cart")).isEmpty();
        assertThat(bob.strip().stored("cart").isEmpty()).isTrue();
        assertThat(cyd.strip().stored("cart").isEmpty()).isTrue();
    }

    /** The same without the rule that such a row is written anew: it stays different for ever. */
    @Test
    void aRowThatIsNotWrittenAnewWouldStayDifferent() {
        Peer cyd = losesADeletionThatBobShows();
        Host host = new Host(bob, new GhostHistory(2), Fault.NONE);
        bob.holdBack(false);
        host.rewriteResiduals(
                context -> context.minus(context.before(SECOND_BOOT).minus(former(bob))));
        retire(bob);
        retire(cyd);
        cyd.pull(bob);
        assertThat(cyd.clock()).isEqualTo(bob.clock());
        assertThat(bob.values("cart")).isEmpty();
        assertThat(cyd.values("cart")).containsExactly("apples");
    }

    /** A disk comes back with an event that was discarded while another was in its place. */
    @Test
    void anOutdatedDiskIsEmptiedSinceItWouldHideWhatWasAcknowledged() {
        Peer cyd = new Peer(3);
        Delta apples = ann.put("cart", "apples");
        bob.apply(apples);
        cyd.apply(apples);
        ann.delete("cart");
        CrashableEngine past = ann.engine.crash(ann.engine.unsyncedBatches());
        ann.loseDisk();
        ann.pull(bob);
        for (Peer peer : List.of(ann, bob, cyd)) {
            open(peer, former(cyd));
        }
        for (Peer peer : List.of(ann, bob, cyd)) {
            commit(peer, DotSet.of(apples.events()));
        }
        ann.start(past, true);
        assertThat(ann.replica.holdsRetiredEvents(RAISED)).isTrue();
        Delta pears = cyd.put("cart", "pears", DotSet.EMPTY);
        Peer emptied = new Peer(1).apply(pears);
        bob.pull(emptied);
        assertThat(bob.values("cart")).containsExactlyInAnyOrder("apples", "pears");
        // What is not done: to pull from it as it is.
        ann.apply(pears);
        cyd.put("cart", "plums", DotSet.EMPTY);
        ann.pull(cyd);
        bob.pull(ann);
        assertThat(bob.values("cart")).doesNotContain("apples");
    }

    @Test
    void anOutdatedDiskIsRecognisedByTheFloor() {
        bob.apply(ann.put("cart", "apples"));
        ann.restart();
        assertThat(bob.replica.holdsRetiredEvents(RAISED)).isTrue();
        retire(bob);
        assertThat(bob.replica.holdsRetiredEvents(RAISED)).isFalse();
        assertThat(new Peer(3).replica.holdsRetiredEvents(RAISED)).isFalse();
    }

    /** Who pulls from it, or reads, while it is cleared must not take what is gone for deleted. */
    @Test
    void anAbandonedReplicaKnowsNothing() {
        bob.apply(ann.put("cart", "apples"));
        assertThat(bob.replica.abandon()).isTrue();
        assertThat(bob.votes()).isFalse();
        assertThat(bob.clock()).isEqualTo(DotSet.EMPTY);
        assertThat(bob.row("box").context()).isEqualTo(DotSet.EMPTY);
        ann.pull(bob);
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    /**
     * Under periodic syncs, too: the others forget what it has forgotten, so it must not come back without the floor.
     */
    @Test
    void aFloorOutlivesALossOfPower() {
        bob.syncing(false);
        bob.apply(ann.put("cart", "apples"));
        ann.restart();
        retire(bob);
        bob.losePower(0);
        assertThat(bob.clock()).isEqualTo(DotSet.allBelow(SECOND_BOOT));
        assertThat(bob.values("cart")).containsExactly("apples");
    }

    @Test
    void strangersWhoSayThatTheyHaveSomethingTakeNoRoom() {
        bob.apply(ann.put("cart", "apples"));
        bob.replica.maintenance().peers().others(List.of(1, 3));
        bob.hears(1, ann.clock());
        bob.hears(3, ann.clock());
        for (int stranger = 100; stranger < 10_000; stranger++) {
            bob.hears(stranger, ann.clock());
        }
        bob.hears(3, DotSet.EMPTY);
        prune(30);
        assertThat(bob.replica.reading().logRecords()).isEqualTo(1);
    }

    @Test
    void whatAllOthersHaveLeavesTheLogAfterAQuietTime() {
        bob.apply(ann.put("cart", "apples"), ann.delete("cart"));
        bob.replica.maintenance().peers().others(List.of(1, 3));
        bob.hears(1, ann.clock());
        prune(30);
        assertThat(bob.replica.reading().logRecords()).isEqualTo(2);
        bob.hears(3, DotSet.upTo(ann.actor(), 1));
        prune(30);
        assertThat(bob.replica.reading().logRecords()).isEqualTo(1);
        bob.hears(3, ann.clock());
        prune(30);
        assertThat(bob.replica.reading().logRecords()).isZero();
        assertThat(bob.stored("cart").isEmpty()).isTrue();
        Peer cyd = new Peer(3);
        cyd.pull(bob);
        assertThat(cyd.clock()).isEqualTo(bob.clock());
    }

    private void prune(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nowNanos += 1_000_000_000;
            bob.replica.maintenance().prune(nowNanos);
            bob.write();
        }
    }
}
