package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.CancelLeaves;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.expiry.Passed;
import io.dotkv.storage.replica.retry.WriteIdTable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tries of one write that got events of their own, because no replica that took one knew of the other. */
class DuplicateWritesTest {
    private static final Key KEY = Key.of("k");
    private static final WriteId NAME = Objects.requireNonNull(WriteId.of("request 1", KEY));
    private static final WriteId RIVAL = Objects.requireNonNull(WriteId.of("rival", KEY));
    private static final Place COUNTER = new Place(List.of(), DataType.COUNTER);
    private static final Step RENEW = new Step(Place.PLAIN, new TypeChange.Renew(true));

    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);
    private final Peer cyd = new Peer(3);

    private static Delta put(Peer peer, String value) {
        return peer.mutate(KEY, Bytes.utf8(value), Optional.empty(), NAME).delta();
    }

    /** Puts a value as another request that is retried too. */
    private static Delta rival(Peer peer, String value) {
        return peer.mutate(KEY, Bytes.utf8(value), Optional.empty(), RIVAL).delta();
    }

    /** Puts a value that replaces nothing. */
    private static Delta beside(Peer peer) {
        return peer.mutate(KEY, Bytes.utf8("v"), Optional.of(DotSet.EMPTY), NAME)
                .delta();
    }

    private static Delta add(Peer peer, long amount) {
        return peer.update(KEY, new Step(COUNTER, new TypeChange.Increase(amount)), NAME)
                .delta();
    }

    /** Everybody pulls from everybody, and does what is to be done, until nothing changes any more. */
    private void converge() {
        List<Peer> all = List.of(ann, ben, cyd);
        for (int round = 0; round < 6; round++) {
            for (Peer peer : all) {
                peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
                peer.replica
                        .maintenance()
                        .peers()
                        .others(all.stream()
                                .filter(other -> other != peer)
                                .map(Peer::node)
                                .toList());
                for (Peer other : all) {
                    if (other != peer) {
                        peer.pull(other);
                        other.hears(peer.node(), peer.clock());
                    }
                }
                peer.settleDuplicates();
            }
        }
        assertThat(ben.clock()).isEqualTo(ann.clock());
        assertThat(cyd.clock()).isEqualTo(ann.clock());
        assertThat(ben.row(KEY)).isEqualTo(ann.row(KEY));
        assertThat(cyd.row(KEY)).isEqualTo(ann.row(KEY));
    }

    private static long counted(Peer peer) {
        List<Leaf> leaves = peer.row(KEY).leaves();
        try {
            return leaves.isEmpty() ? 0 : Content.of(leaves).counter().orElse(0);
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private void repair(Peer from, Peer to) {
        Row row = from.row(KEY);
        to.takes(new Delta(KEY, row.leaves(), row.context(), Host.dotsOf(row.leaves())), null);
    }

    @Test
    void aRetryAfterARestartFindsTheEventsOfTheFirstTry() {
        Delta first = put(ann, "v");
        ann.restart();
        assertThat(ann.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void aReplicaThatPulledAWriteKnowsItsName() {
        Delta first = put(ann, "v");
        ben.pull(ann);
        cyd.pull(ben);
        cyd.restart();
        assertThat(cyd.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void anUpdateOfSeveralStepsIsKnownWithAllItsEvents() {
        add(ann, 1);
        Delta more = ann.update(KEY, new Step(COUNTER, new TypeChange.Increase(1)), WriteId.of("request 2", KEY))
                .delta();
        ben.pull(ann);
        assertThat(ben.replica.localWrites().known(WriteId.of("request 2", KEY)))
                .isEqualTo(more.events());
        assertThat(ben.replica.localWrites().known(NAME)).containsExactly(new Dot(ann.actor(), 1));
    }

    @Test
    void aNameThatCameWithoutItsEventsIsAskedFor() {
        Delta first = put(ann, "v");
        repair(ann, ben);
        assertThat(ben.replica.localWrites().known(NAME)).isEmpty();
        assertThat(ben.asking().unnamed()).isEqualTo(DotSet.of(first.events()));
        ben.pull(ann);
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
        assertThat(ben.asking().unnamed().isEmpty()).isTrue();
    }

    @Test
    void aNameThatWasToldLaterIsPassedOn() {
        Delta first = put(ann, "v");
        repair(ann, ben);
        ben.pull(ann);
        cyd.pull(ben);
        assertThat(cyd.replica.localWrites().known(NAME)).isEqualTo(first.events());
        ben.restart();
        cyd.restartEmpty();
        cyd.pull(ben);
        assertThat(cyd.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void aNameIsStillAskedForAfterARestart() {
        Delta first = put(ann, "v");
        repair(ann, ben);
        ben.restart();
        assertThat(ben.asking().unnamed()).isEqualTo(DotSet.of(first.events()));
        ben.pull(ann);
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
        ben.restart();
        assertThat(ben.asking().unnamed().isEmpty()).isTrue();
    }

    /** It forgets which events it has, except for its last. */
    private final Peer dan = new Peer(4, 2, 1);

    @Test
    void aFullAnswerBringsTheNames() {
        Delta first = put(dan, "v");
        dan.put("other", "v");
        dan.checkpoint();
        ben.pull(dan);
        ben.restart();
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void aNameThatIsAskedForComesAloneWhenItsEventHasLeftTheLog() {
        Delta first = put(dan, "v");
        dan.put("other", "v");
        repair(dan, cyd);
        dan.checkpoint();
        cyd.apply(dan.put("other", "w"));
        cyd.apply(new Delta(Key.of("other"), List.of(), dan.clock(), List.of(new Dot(dan.actor(), 2))));
        List<PullMessage> answer = dan.answer(cyd.asking());
        assertThat(answer).hasSize(2);
        assertThat(((PullMessage.Rows) answer.getFirst()).deltas()).isEmpty();
        assertThat(((PullMessage.End) answer.getLast()).full()).isFalse();
        answer.forEach(cyd::absorb);
        assertThat(cyd.replica.localWrites().known(NAME)).isEqualTo(first.events());
        assertThat(cyd.asking().unnamed().isEmpty()).isTrue();
    }

    @Test
    void aFullAnswerBringsTheNamesOfKeysThatAreGone() {
        Delta first = put(dan, "v");
        dan.delete("k");
        dan.checkpoint();
        ben.batching(1 << 20).pull(dan);
        assertThat(ben.clock()).isEqualTo(dan.clock());
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void aFullAnswerThatIsNotTakenToItsEndBringsNoNamesOfEventsThatAreNotThere() {
        Delta first = put(dan, "v");
        dan.delete("k");
        dan.put("other", "v");
        dan.checkpoint();
        List<PullMessage> answer = dan.answer(ben.asking());
        answer.subList(0, answer.size() - 1).forEach(ben::absorb);
        assertThat(ben.replica.localWrites().known(NAME)).isEmpty();
        ben.pull(dan);
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void anAdditionWhoseFirstTryCameWithAFullAnswerIsCountedOnce() {
        Peer first = new Peer(1, 2, 1);
        List.of(first, ben).forEach(peer -> peer.joins(List.of(first, ben, cyd), Feature.CURRENT_FORMAT));
        add(first, 5);
        first.put("other", "v");
        first.checkpoint();
        add(ben, 5);
        ben.pull(first);
        ben.settleDuplicates();
        assertThat(counted(ben)).isEqualTo(5);
    }

    @Test
    void theNameOfAnAdditionIsFoundThoughItsSenderGotItWithAFullAnswer() {
        Delta first = add(dan, 5);
        dan.put("other", "v");
        dan.checkpoint();
        cyd.pull(dan);

        ben.pull(cyd);
        ben.pull(dan);

        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
        assertThat(ben.asking().unnamed().isEmpty()).isTrue();
    }

    @Test
    void whoDoesNotKnowANameEitherSaysSo() {
        Delta first = put(ann, "v");
        repair(ann, cyd);
        ben.pull(cyd);
        assertThat(ben.replica.localWrites().known(NAME)).isEmpty();
        ben.pull(ann);
        assertThat(ben.replica.localWrites().known(NAME)).isEqualTo(first.events());
    }

    @Test
    void whatIsRememberedIsForgottenAfterTwoGenerationsAndNotBefore() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        ann.replica.maintenance().forgetOldWrites(0);
        Delta first = put(ann, "v");
        ann.replica.maintenance().forgetOldWrites(WriteIdTable.GENERATION_MINUTES * minute);
        ann.write();
        assertThat(ann.replica.localWrites().known(NAME)).isEqualTo(first.events());
        ann.restart();
        ann.replica.maintenance().forgetOldWrites(0);
        ann.replica.maintenance().forgetOldWrites((WriteIdTable.GENERATION_MINUTES - 1) * minute);
        ann.write();
        assertThat(ann.replica.localWrites().known(NAME)).isEqualTo(first.events());
        ann.replica.maintenance().forgetOldWrites(WriteIdTable.GENERATION_MINUTES * minute);
        ann.write();
        assertThat(ann.replica.localWrites().known(NAME)).isEmpty();
    }

    @Test
    void twoValuesOfOneWriteStayBothWhileNothingHasReplacedThem() {
        put(ann, "v");
        put(ben, "v");
        converge();
        assertThat(ann.values("k")).containsExactly("v", "v");
    }

    @Test
    void aFirstTryThatComesLateDoesNotStayBesideWhatReplacedItsRetry() {
        put(ann, "v");
        put(ben, "v");
        ben.put("k", "newer");
        converge();
        assertThat(ann.values("k")).containsExactly("newer");
    }

    @Test
    void aFirstTryThatComesLateDoesNotComeBackAfterItsRetryWasDeleted() {
        put(ann, "v");
        put(ben, "v");
        ben.delete("k");
        converge();
        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void aRenewedTryGoesWhenTheOtherWasDeletedAlsoAfterARestart() {
        converge();
        put(ann, "v");
        put(ben, "v");
        ben.delete("k");
        ann.update(KEY, RENEW);
        ann.restart();
        converge();
        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void aRenewalTakesNoTriesWithEqualTimesForCopies() {
        converge();
        put(ann, "v");
        put(ben, "v");
        converge();
        ben.update(KEY, RENEW);
        converge();
        assertThat(ann.values("k")).containsExactly("v", "v");
    }

    @Test
    void aRenewalTakesNoTryWhoseNameIsStillToComeForACopy() {
        converge();
        put(ann, "v");
        put(ben, "v");
        repair(ann, ben);
        ben.update(KEY, RENEW);
        converge();
        assertThat(ann.values("k")).containsExactly("v", "v");
    }

    @Test
    void aRetryThatReplacedNothingGoesWithItsFirstTryThoughThatWasThereWithoutItsName() {
        beside(ann);
        repair(ann, ben);
        ben.put("k", "newer");
        beside(ben);
        assertThat(ben.values("k")).containsExactlyInAnyOrder("newer", "v");
        converge();
        assertThat(ann.values("k")).containsExactly("newer");
    }

    @Test
    void aTryThatItsNodeLostGoesByAReplicaThatTookIt() {
        Delta first = beside(ann);
        ben.takes(first, NAME);
        ann.restartEmpty();
        beside(cyd);
        cyd.put("k", "newer");
        converge();
        assertThat(ann.values("k")).containsExactly("newer");
    }

    @Test
    void aTryThatItsNodeLostGoesByAReplicaThatPulledIt() {
        beside(ann);
        ben.pull(ann);
        ann.restartEmpty();
        beside(cyd);
        cyd.put("k", "newer");
        converge();
        assertThat(ann.values("k")).containsExactly("newer");
    }

    @Test
    void ofThreeTriesTwoGoWhenTheThirdWasReplacedByAnotherWrite() {
        Delta first = beside(ann);
        Delta second = beside(ben);
        beside(cyd);
        cyd.put("k", "newer");
        ann.takes(second, NAME);
        ben.takes(first, NAME);
        converge();
        assertThat(ann.values("k")).containsExactly("newer");
    }

    @Test
    void ofThreeTriesTheOneStaysThatHasReplacedAnother() {
        Delta first = put(ann, "v");
        repair(ann, ben);
        Delta second = put(ben, "v");
        Delta third = beside(cyd);
        for (Peer peer : List.of(ann, ben, cyd)) {
            for (Delta each : List.of(first, second, third)) {
                peer.takes(each, NAME);
            }
        }
        converge();
        assertThat(ann.row(KEY).leaves()).isEqualTo(second.leaves());
    }

    @Test
    void aRetryThatReplacedItsFirstTryStays() {
        put(ann, "v");
        repair(ann, ben);
        put(ben, "v");
        converge();
        assertThat(ann.values("k")).containsExactly("v");
    }

    @Test
    void aRetriedElementStaysThatReplacedTheLastOfSeveralLaterAdditions() {
        Step add = new Step(new Place(List.of(), DataType.ADD_WINS_SET), new TypeChange.Add(Bytes.utf8("e")));
        ann.update(KEY, add, NAME);
        ann.update(KEY, add);
        ben.apply(ann.update(KEY, add).delta());
        Delta retry = ben.update(KEY, add, NAME).delta();
        converge();
        assertThat(ann.row(KEY).leaves()).isEqualTo(retry.leaves());
    }

    @Test
    void twoRetriedWritesThatHaveReplacedEachOtherBothStay() {
        put(ann, "one");
        rival(ann, "two");
        rival(ben, "two");
        put(ben, "one");
        converge();
        assertThat(ann.values("k")).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void twoRetriedUpdatesThatHaveClearedEachOthersElementsBothStay() {
        refill(ann, "a", NAME);
        refill(ann, "b", RIVAL);
        refill(ben, "b", RIVAL);
        refill(ben, "a", NAME);
        converge();
        assertThat(ann.row(KEY).leaves()).hasSize(2);
    }

    private static void refill(Peer peer, String element, WriteId name) {
        Place set = new Place(List.of(), DataType.ADD_WINS_SET);
        peer.update(
                KEY,
                List.of(new Step(set, new TypeChange.Clear()), new Step(set, new TypeChange.Add(Bytes.utf8(element)))),
                name);
    }

    @Test
    void aRetryStaysThatReplacedAWriteAfterTheDeleteOfItsFirstTry() {
        put(ann.at(10), "x");
        ann.delete("k");
        cyd.at(20).put("k", "z");
        put(cyd, "x");
        converge();
        assertThat(ann.values("k")).containsExactly("x");
    }

    @Test
    void retriesThatHaveAskedInTheOppositeOrderLeaveNothingAfterADelete() {
        put(ann.at(10), "one");
        rival(ann, "two");
        ben.at(20).mutate(KEY, Bytes.utf8("two"), Optional.empty(), RIVAL, Ranking.ASKED);
        ben.mutate(KEY, Bytes.utf8("one"), Optional.empty(), NAME, Ranking.ASKED);
        ben.delete("k");
        converge();
        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void writesWithASlowClockDoNotRemoveEachOther() {
        put(ann.at(1_000), "one");
        rival(ann.at(5), "two");
        rival(ben.at(2_000), "two");
        put(ben.at(5), "one");
        converge();
        assertThat(ann.values("k")).containsExactlyInAnyOrder("one", "two");
        assertThat(ann.row(KEY).leaves()).allMatch(leaf -> leaf.time().millis() >= 1_000);
    }

    @Test
    void theTriesOfAWriteWithAContextFollowEachOtherWhateverTheirReplicasHold() {
        Delta old = ann.at(10).put("k", "old");
        Ranking read = new Ranking(Optional.of(old.leaves().getFirst().time()), false);
        ann.mutate(KEY, Bytes.utf8("v"), Optional.of(old.context()), NAME, read);
        ben.mutate(KEY, Bytes.utf8("v"), Optional.of(old.context()), NAME, read);
        ben.delete("k");
        converge();
        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void anotherValueUnderTheSameIdIsNoTryOfTheSameWrite() {
        put(ann, "v");
        put(ben, "w");
        ann.delete("k");
        converge();
        assertThat(ann.values("k")).containsExactly("w");
    }

    @Test
    void aTryWithoutARankIsNotRemovedAndRemovesNone() {
        Delta ofOlderNode = put(ann, "v").withAttempt(null);
        Delta ranked = put(ben, "v");
        for (Delta replaced : List.of(ofOlderNode, ranked)) {
            Peer settling = new Peer(3);
            settling.joins(List.of(ann, ben), Feature.CURRENT_FORMAT);
            settling.takes(ofOlderNode, NAME);
            settling.takes(ranked, NAME);
            settling.mutate(KEY, null, Optional.of(replaced.context()));
            settling.settleDuplicates();
            assertThat(settling.values("k")).containsExactly("v");
        }
    }

    @Test
    void aRetryAfterAnotherRetryDoesNotComeBackAfterADelete() {
        converge();
        rival(ann, "one");
        put(ann, "two");
        rival(ben, "one");
        put(ben, "two");
        ben.delete("k");
        ann.pull(ben);
        ann.settleDuplicates();
        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void aSupersededTryGoesAtOnceThoughAnEventOfItsRowNeverComes() {
        ben.apply(ann.put("k", "old"));
        put(ann, "v");
        put(ben, "v");
        ben.delete("k");
        ann.pull(ben);
        cyd.put("k", "lost");
        ann.apply(cyd.delete("k"));
        ann.joins(List.of(ben, cyd), Feature.CURRENT_FORMAT);

        ann.settleDuplicates();

        assertThat(ann.values("k")).isEmpty();
    }

    @Test
    void twoReplicasDoNotRemoveRivalsInFavourOfValuesThatTheseHaveReplaced() {
        converge();
        List<Delta> ofAnn = List.of(rival(ann, "two"), ann.put("k", "after two"));
        List<Delta> ofBen = List.of(put(ben, "one"), ben.put("k", "after one"));
        put(ann, "one");
        rival(ben, "two");
        ann.takes(ofBen.getFirst(), NAME);
        ben.takes(ofAnn.getFirst(), RIVAL);
        ann.apply(ofBen.getLast()).settleDuplicates();
        ben.apply(ofAnn.getLast()).settleDuplicates();
        converge();
        assertThat(ann.values("k")).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void ofThreeTriesOfWhichOneReplacedAnotherAValueStays() {
        put(ann, "v");
        repair(ann, ben);
        put(ben, "v");
        put(cyd, "v");
        converge();
        assertThat(ann.values("k")).contains("v");
    }

    @Test
    void anAdditionWithSeveralTriesIsCountedOnce() {
        converge();
        add(ann, 5);
        add(ben, 5);
        add(cyd, 5);
        converge();
        assertThat(counted(ann)).isEqualTo(5);
    }

    @Test
    void anAdditionWithSeveralTriesIsCountedOnceThoughTheirNodesWereRestarted() {
        converge();
        add(ann, 5);
        ann.restart();
        add(ben, 5);
        ben.restart();
        repair(ann, ben);
        repair(ben, ann);
        repair(ben, cyd);
        ben.update(KEY, new Step(COUNTER, new TypeChange.Increase(100)));
        converge();
        ben.restart();
        converge();
        assertThat(counted(ann)).isEqualTo(105);
    }

    @Test
    void anyReplicaCancelsASurplusAdditionAlsoIfTheNodesOfBothTriesAreGone() {
        converge();
        cyd.takes(add(ann, 5), NAME);
        add(ben, 5);
        ben.update(KEY, new Step(COUNTER, new TypeChange.Increase(100)));
        cyd.pull(ben);

        cyd.settleDuplicates();

        assertThat(counted(cyd)).isEqualTo(105);
    }

    @Test
    void replicasThatCancelAtTheSameMomentSubtractOnceAndThenKeepOneCancel() {
        converge();
        add(ann, 5);
        add(ben, 5);
        List<Peer> all = List.of(ann, ben, cyd);
        Peer.pullAll(all);
        all.forEach(Peer::settleDuplicates);
        Peer.pullAll(all);
        assertThat(ann.row(KEY).leaves()).filteredOn(CancelLeaves::isCancel).hasSize(3);
        assertThat(counted(ann)).isEqualTo(5);

        sweep(all);

        assertThat(ann.row(KEY).leaves()).filteredOn(CancelLeaves::isCancel).hasSize(1);
        assertThat(counted(ann)).isEqualTo(5);
    }

    @Test
    void aCancelBesideADeleteMakesNoKeyAndGoes() {
        converge();
        add(ann, 5);
        add(ben, 5);
        Peer.pullAll(List.of(ann, ben, cyd));
        cyd.settleDuplicates();
        ann.delete("k");
        converge();
        assertThat(ann.row(KEY).leaves()).anyMatch(leaf -> !CancelLeaves.isReset(leaf));
        assertThat(ann.row(KEY).liveAt(0).leaves()).isEmpty();

        sweep(List.of(ann, ben, cyd));

        assertThat(ann.row(KEY).leaves()).allMatch(CancelLeaves::isReset);
    }

    @Test
    void aCancelTakesNothingFromWhatIsAddedAfterAReset() {
        converge();
        add(ann, 5);
        add(ben, 5);
        Peer.pullAll(List.of(ann, ben, cyd));
        cyd.settleDuplicates();
        ben.delete("k");
        ben.update(KEY, new Step(COUNTER, new TypeChange.Increase(1)));
        ben.update(KEY, new Step(COUNTER, new TypeChange.Increase(2)));
        converge();
        assertThat(counted(ann)).isEqualTo(3);
    }

    @Test
    void manySurplusAdditionsLeaveASmallCancel() {
        converge();
        for (int request = 1; request <= 300; request++) {
            for (Peer peer : List.of(ann, ben)) {
                peer.update(KEY, new Step(COUNTER, new TypeChange.Increase(request)), WriteId.of("r" + request, KEY));
            }
            if (request == 100) {
                converge();
                assertThat(counted(cyd)).isEqualTo(5_050);
            }
        }
        converge();
        assertThat(counted(ann)).isEqualTo(45_150);
        assertThat(Leaf.sizeBytes(ann.row(KEY).leaves())).isLessThan(100);
    }

    /** Lets each replica do the work that its changes have left. */
    private void sweep(List<Peer> all) {
        for (Peer peer : all) {
            peer.replica.expiry().sweep(peer.actor(), 1_000, new Passed(1_000, 0, Isolation.NONE), 100, _ -> {});
            peer.write();
        }
        converge();
    }

    @Test
    void whatWasResetIsNotCancelled() {
        converge();
        add(ann, 5);
        add(ben, 5);
        ben.update(KEY, new Step(COUNTER, new TypeChange.Clear()));
        ben.update(KEY, new Step(COUNTER, new TypeChange.Increase(3)));
        converge();
        // The reset saw one of the two.
        assertThat(counted(ann)).isEqualTo(8);
        ann.update(KEY, new Step(COUNTER, new TypeChange.Clear()));
        converge();
        assertThat(counted(ann)).isEqualTo(0);
    }
}
