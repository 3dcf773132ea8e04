package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.await;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.putting;
import static io.dotkv.storage.StorageRig.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirement;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.AssignmentAck;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.local.StorageSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts and stops, of the process and of the machine: what is kept, who counts on, and who votes. */
@Tag("integration")
class StorageRestartTest {
    @TempDir
    private Path folder;

    private final List<StorageRig> rigs = new ArrayList<>();

    private StorageRig rig(String name, int node) {
        StorageRig rig = new StorageRig(folder.resolve(name), node);
        rigs.add(rig);
        return rig;
    }

    private static StorageRig started(StorageRig rig) {
        rig.start();
        return rig;
    }

    @AfterEach
    void stop() {
        rigs.forEach(StorageRig::close);
    }

    @Test
    void aRestartKeepsEverythingAndTakesANewBoot() {
        StorageRig ann = rig("ann", 1);
        assertThat(ann.start()).satisfies(assumed -> {
            assertThat(assumed.actor()).contains(new Actor(1, 1));
            assertThat(assumed.notVoting()).isEmpty();
        });
        for (int key = 0; key < 100; key++) {
            ann.put("key " + key, "v" + key);
        }
        List<PartitionClock> clocks = done(ann.storage().call(new Requests.Clocks(Set.of())));
        assertThat(ann.restart().actor()).contains(new Actor(1, 2));
        for (int key = 0; key < 100; key++) {
            assertThat(ann.values("key " + key)).containsExactly("v" + key);
        }
        assertThat(done(ann.storage().call(new Requests.Clocks(Set.of()))))
                .extracting(PartitionClock::clock)
                .isEqualTo(clocks.stream().map(PartitionClock::clock).toList());
        assertThat(ann.put("key 1", "new").events().getFirst().actor()).isEqualTo(new Actor(1, 2));
    }

    @Test
    void aMandateThatComesAgainChangesNothing() {
        StorageRig ann = rig("ann", 1);
        AssignmentAck first = ann.start();
        ann.put("cart", "apples");
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(9, 5, 1)))))
                .isEqualTo(first);
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(9, 5, 2)))))
                .isEqualTo(first);
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(9, 5, 1)))))
                .isEqualTo(first);
        assertThat(done(ann.storage().call(new Requests.Describe())).placement())
                .isEqualTo(2);
    }

    @Test
    void withoutABootItServesAndTakesWhatOthersWriteAndCoordinatesNothing() {
        StorageRig ann = started(rig("ann", 1));
        StorageRig ben = started(rig("ben", 2));
        ann.put("cart", "apples");
        ann.close();
        ann.open();
        AssignmentAck opened = done(ann.storage().call(new Requests.Assume(ann.assignment())));
        assertThat(opened.actor()).isEmpty();
        assertThat(opened.lastBoot()).isEqualTo(1);
        assertThat(opened.notVoting()).isEmpty();
        assertThat(ann.values("cart")).containsExactly("apples");
        ann.assertRefuses(
                putting("cart", "pears"), Refusal.Reason.NO_ACTOR, "waits until the cluster has agreed on its boot");
        ann.apply(ben.put("basket", "plums"));
        assertThat(ann.values("basket")).containsExactly("plums");
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(2, opened.life(), 1))))
                        .actor())
                .contains(new Actor(1, 2));
        assertThat(ann.put("cart", "pears").events().getFirst().actor()).isEqualTo(new Actor(1, 2));
    }

    @Test
    void aDiskOfANodeThatNeverHadABootConfirmsNothingBeforeItHasOne() {
        StorageRig ann = rig("ann", 1);
        StorageRig ben = started(rig("ben", 2));
        ann.open();
        done(ann.storage().call(new Requests.Assume(ann.assignment())));
        Delta put = ben.put("basket", "plums");
        assertRefused(ann.storage().call(new Requests.Apply(1, put, "", StorageRig.soon())), Refusal.Reason.NO_ACTOR);
        done(ann.storage().call(new Requests.Assume(ann.assignment(1, 0, 1))));
        ann.apply(put);
        assertThat(ann.values("basket")).containsExactly("plums");
    }

    @Test
    void aBootThatIsNotAboveAllThatTheDiskHadIsRefused() {
        StorageRig ann = rig("ann", 1);
        ann.open();
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(17, 0, 1))))
                        .actor())
                .contains(new Actor(1, 17));
        ann.close();
        ann.open();
        AssignmentAck opened = done(ann.storage().call(new Requests.Assume(ann.assignment())));
        assertThat(opened.lastBoot()).isEqualTo(17);
        assertThat(refusal(ann.storage().call(new Requests.Assume(ann.assignment(17, 0, 1)))))
                .satisfies(refusal -> assertThat(refusal.detail()).contains("boot 17 is not above boot 17"));
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(18, 0, 1))))
                        .actor())
                .contains(new Actor(1, 18));
    }

    @Test
    void aDiskThatTurnsOutToBeACopyWhenItsBootIsAgreedOnLosesItsVote() {
        StorageRig ann = started(rig("ann", 1));
        ann.put("cart", "apples");
        ann.close();
        ann.open();
        long unknownLife = 12345;
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment())))
                        .notVoting())
                .isEmpty();
        Assignment boot = ann.assignment(9, unknownLife, 1);
        Outcome<AssignmentAck> outcome = await(ann.storage().call(new Requests.Assume(boot)));
        while (outcome instanceof Outcome.Refused<AssignmentAck>(Refusal refusal)) {
            assertThat(refusal.reason()).isEqualTo(Refusal.Reason.NOT_VOTING);
            outcome = await(ann.storage().call(new Requests.Assume(boot)));
        }
        AssignmentAck assumed = ((Outcome.Done<AssignmentAck>) outcome).value();
        assertThat(assumed.actor()).contains(new Actor(1, 9));
        assertThat(assumed.notVoting()).hasSize(StorageRig.PARTITIONS);
        assertThat(ann.restart().notVoting()).as("after a restart").hasSize(StorageRig.PARTITIONS);
    }

    @Test
    void theDataOfAnotherNodeOrClusterIsRefused() {
        StorageRig ann = started(rig("ann", 1));
        assertRefused(
                ann.storage().call(new Requests.Assume(other(ann, "d".repeat(32), "n1", 1))),
                Refusal.Reason.WRONG_IDENTITY);
        ann.close();
        for (Assignment assignment : List.of(
                other(ann, "d".repeat(32), "n1", 1),
                other(ann, "c".repeat(32), "n2", 1),
                other(ann, "c".repeat(32), "n1", 2))) {
            ann.open();
            assertRefused(
                    ann.storage().call(new Requests.Assume(assignment)),
                    Refusal.Reason.WRONG_IDENTITY,
                    "belongs to node n1",
                    "a data folder of its own");
            ann.close();
        }
        assertThat(ann.start().actor()).contains(new Actor(1, 2));
    }

    private static Assignment other(StorageRig rig, String cluster, String node, int number) {
        return rig.assignment(cluster, node, number, 0, 0, 1, rig.assignment().held());
    }

    @Test
    void aRetryAfterARestartIsTheSameWrite() {
        StorageRig ann = started(rig("ann", 1));
        Requests.Mutate put = new Requests.Mutate(
                1, Key.of("cart"), Optional.of(Bytes.utf8("apples")), Optional.empty(), "request 1", StorageRig.soon());
        StampedWrite first = ann.done(put);
        ann.restart();
        StampedWrite again = ann.done(put);
        assertThat(again.repeated()).isTrue();
        assertThat(again.delta().events()).isEqualTo(first.delta().events());
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    @Test
    void aWriteOfARetiredActorIsNotConfirmedSinceItMayBeDiscarded() {
        StorageRig ann = started(rig("ann", 1));
        StorageRig ben = started(rig("ben", 2));
        Delta put = ann.put("cart", "apples");
        Requests.Apply write = new Requests.Apply(1, put, "request 1", StorageRig.soon());
        Requests.Apply repair = new Requests.Apply(1, put, "", StorageRig.soon());
        done(ben.storage().call(write));
        done(ben.storage().call(new Requests.Assume(retiring(ben, new Actor(1, 2), DotSet.of(put.events())))));
        Until.isTrue(
                "the boots are retired",
                () -> done(ben.storage().call(new Requests.Clocks(Set.of()))).stream()
                        .allMatch(clock -> clock.clock().floorOf(1) == 2));
        Requests.Apply unknown = new Requests.Apply(1, put, "request 2", StorageRig.soon());
        assertRefused(ben.storage().call(unknown), Refusal.Reason.RETIRED);
        Requests.Apply withoutName = new Requests.Apply(1, put, WriteId.WITHOUT_NAME, StorageRig.soon());
        assertRefused(ben.storage().call(withoutName), Refusal.Reason.RETIRED);
        done(ben.storage().call(repair));
        // By its own name it is known to be here.
        done(ben.storage().call(write));
        assertThat(ben.values("cart")).containsExactly("apples");
    }

    /**
     * All replicas have promised to take no more of the actors before this one than the ends, which lie in the
     * partitions that have them.
     */
    private static Assignment retiring(StorageRig rig, Actor first, DotSet ends) {
        TreeMap<PartitionId, DotSet> all = new TreeMap<>();
        for (PartitionClock clock : done(rig.storage().call(new Requests.Clocks(Set.of())))) {
            all.put(clock.partition(), clock.clock().intersect(ends));
        }
        Retirement retirement = new Retirement(first, 7, Retirement.State.COMMITTED, all);
        return rig.retiring(Retirements.NONE.with(retirement).at(1)).assignment(0, 0, 1);
    }

    @Test
    void dataWithoutItsIdentityIsRefusedAsACopy() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        ann.close();
        Files.delete(folder.resolve("ann/identity"));
        assertThatThrownBy(ann::open)
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("a partial copy")
                .hasMessageContaining("Move it away");
    }

    @Test
    void dataOfAnotherStorageBesideTheIdentityIsRefused() throws IOException {
        StorageRig ann = rig("ann", 1);
        StorageRig copy = rig("copy", 1);
        for (StorageRig each : List.of(ann, copy)) {
            each.start();
            each.close();
        }
        Files.copy(
                folder.resolve("ann/identity"), folder.resolve("copy/identity"), StandardCopyOption.REPLACE_EXISTING);
        assertThatThrownBy(copy::open)
                .isInstanceOf(EngineException.class)
                .hasMessageContaining("two different storages");
    }

    @Test
    void aReplicaWithoutOthersGoesOnWithWhatThereIsWhateverWasLostAndSaysSo() throws IOException {
        StorageRig lost = filledAlone("lost");
        delete(folder.resolve("lost/engine"));
        assertGoesOn(lost, "are missing", List.of());
        StorageRig emptied = filledAlone("emptied");
        delete(folder.resolve("emptied/engine"));
        Files.delete(folder.resolve("emptied/identity"));
        assertGoesOn(emptied, "is empty", List.of());
        filledAlone("copied");
        copy(folder.resolve("copied"), folder.resolve("copy"));
        assertGoesOn(rig("copy", 1).alone(), "is a copy", List.of("apples"));
        StorageRig crashed = periodic("crashed", 1).alone();
        crashed.start();
        crashed.put("cart", "apples");
        copy(folder.resolve("crashed"), folder.resolve("after"));
        StorageRig after = periodic("after", 1).alone().takingCopyForOriginal().onMachineBoot("boot 2");
        assertGoesOn(after, "went down", List.of("apples"));
    }

    @Test
    void replicasWhoseJournalIsMissingDoNotVoteOrSaySoWhenTheyHaveNoOthers() throws IOException {
        started(rig("ann", 1)).close();
        delete(folder.resolve("ann/engine/journal/0"));
        assertThat(rig("ann", 1).start().notVoting())
                .containsExactly(new PartitionId(0), new PartitionId(1), new PartitionId(2), new PartitionId(3));

        StorageRig alone = filledAlone("alone");
        delete(folder.resolve("alone/engine/journal"));
        assertGoesOn(alone, "damaged or missing", List.of("apples"));
    }

    private StorageRig filledAlone(String name) {
        StorageRig rig = rig(name, 1).alone();
        rig.start();
        rig.put("cart", "apples");
        rig.close();
        return rig;
    }

    private static void assertGoesOn(StorageRig rig, String why, List<String> values) {
        assertThat(rig.start().notVoting()).isEmpty();
        assertThat(rig.values("cart")).isEqualTo(values);
        rig.put("basket", "plums");
        assertThat(done(rig.storage().call(new Requests.Describe())).health().possibleLoss())
                .contains(why)
                .contains("no other node has them");
        assertThat(rig.restart().notVoting()).isEmpty();
        assertThat(rig.values("basket")).containsExactly("plums");
        assertThat(done(rig.storage().call(new Requests.Describe())).health().possibleLoss())
                .isEmpty();
    }

    @Test
    void aReplicaWithoutOthersThatTurnsOutToBeOldWhenItsBootIsAgreedOnKeepsItsVoteAndItsData() {
        StorageRig ann = filledAlone("ann");
        ann.open();
        done(ann.storage().call(new Requests.Assume(ann.assignment())));
        ann.retiring(Retirements.NONE.withFloor(new Actor(1, 9)).at(7));
        AssignmentAck assumed = done(ann.storage().call(new Requests.Assume(ann.assignment(9, 12345, 1))));
        assertThat(assumed.notVoting()).isEmpty();
        assertThat(ann.values("cart")).containsExactly("apples");
        assertThat(done(ann.storage().call(new Requests.Describe())).health().possibleLoss())
                .contains("restored from a");
    }

    @Test
    void whatWasFetchedOnToAnEmptyDiskIsFetchedOnceMoreWithoutAnAlarmOrACopyOfIt() {
        StorageRig ann = rig("ann", 1);
        StorageRig ben = started(rig("ben", 2));
        StorageRig cyd = started(rig("cyd", 3));
        cyd.apply(ben.put("cart", "apples"));
        long lifeOnTheLostDisk = 77;
        ann.open();
        done(ann.storage().call(new Requests.Assume(ann.assignment(0, lifeOnTheLostDisk, 1))));
        ann.pull(ben);
        ann.retiring(Retirements.NONE.withFloor(new Actor(2, 2)).at(7));
        Assignment boot = ann.assignment(5, lifeOnTheLostDisk, 1);
        Until.isTrue(
                "the boot is taken",
                () -> await(ann.storage().call(new Requests.Assume(boot))) instanceof Outcome.Done<AssignmentAck>);
        assertThat(folder.resolve("ann/engine-of-the-past")).doesNotExist();
        assertThat(done(ann.storage().call(new Requests.Clocks(Set.of()))))
                .allSatisfy(clock -> assertThat(clock.clock()).isEqualTo(DotSet.EMPTY));
    }

    @Test
    void aProcessWhoseActorIsRetiredIssuesNoMoreDotsAndEndsWithoutADefect() {
        StorageRig ann = started(rig("ann", 1));
        Delta put = ann.put("cart", "apples");
        done(ann.storage().call(new Requests.Assume(retiring(ann, new Actor(1, 2), DotSet.of(put.events())))));
        Until.isTrue(
                "the boots are retired",
                () -> done(ann.storage().call(new Requests.Clocks(Set.of()))).stream()
                        .allMatch(clock -> clock.clock().floorOf(1) == 2));
        ann.assertRefuses(putting("cart", "pears"), Refusal.Reason.NO_ACTOR, "another process has replaced this one");
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    @Test
    void aLostDiskDoesNotVoteUntilItHasPulledFromEnoughVoters() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        StorageRig ben = started(rig("ben", 2));
        StorageRig cyd = started(rig("cyd", 3));
        Delta put = ann.put("cart", "apples");
        ben.apply(put);
        cyd.close();
        delete(folder.resolve("cyd/engine"));
        assertThat(cyd.start().notVoting()).hasSize(StorageRig.PARTITIONS);
        cyd.assertRefuses(putting("cart", "pears"), Refusal.Reason.NOT_VOTING);
        cyd.apply(put);
        cyd.pull(ann);
        cyd.assertRefuses(putting("cart", "pears"), Refusal.Reason.NOT_VOTING);
        assertThat(cyd.restart().notVoting()).hasSize(StorageRig.PARTITIONS);
        cyd.pull(ann);
        cyd.pull(ben);
        assertThat(cyd.values("cart")).containsExactly("apples");
        assertThat(cyd.restart().notVoting()).isEmpty();
    }

    @Test
    void aLostFolderOfANodeThatPeersKnowDoesNotVote() {
        StorageRig ann = rig("ann", 1);
        ann.open();
        assertThat(done(ann.storage().call(new Requests.Assume(ann.assignment(5, 77, 1))))
                        .notVoting())
                .hasSize(StorageRig.PARTITIONS);
    }

    @Test
    void aReplicaThatHasLostDataVotesWhenItHasPulledAfterItsBoot() {
        StorageRig ann = rig("ann", 1);
        StorageRig ben = started(rig("ben", 2));
        StorageRig cyd = started(rig("cyd", 3));
        ann.open();
        long lifeOnTheLostDisk = 77;
        Assignment assignment = ann.assignment(0, lifeOnTheLostDisk, 1);
        assertThat(done(ann.storage().call(new Requests.Assume(assignment))).notVoting())
                .hasSize(StorageRig.PARTITIONS);
        ann.pull(ben);
        ann.pull(cyd);
        ann.close();
        ann.open();
        assertThat(done(ann.storage().call(new Requests.Assume(assignment))).notVoting())
                .as("it has caught up, and still has no boot")
                .hasSize(StorageRig.PARTITIONS);
        Assignment booted = ann.assignment(1, lifeOnTheLostDisk, 1);
        done(ann.storage().call(new Requests.Assume(booted)));
        ann.pull(ben);
        ann.pull(cyd);
        assertThat(done(ann.storage().call(new Requests.Assume(booted))).notVoting())
                .isEmpty();
    }

    @Test
    void theLossIsNotForgottenWhenTheProcessDiesBeforeItsReplicasAreMarked() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        ann.close();
        delete(folder.resolve("ann/engine"));
        for (int writesBeforeDeath = 0; writesBeforeDeath < 2; writesBeforeDeath++) {
            int spared = writesBeforeDeath;
            StorageRig dying = rig("ann", 1).around(engine -> {
                int[] left = {spared};
                engine.beforeWrite(() -> {
                    if (left[0]-- <= 0) {
                        ScriptedEngine.fails("the process dies here").run();
                    }
                });
                return engine;
            });
            dying.open();
            assertRefused(dying.storage().call(new Requests.Assume(dying.assignment())), Refusal.Reason.ENGINE_FAILED);
            dying.close();
        }
        assertThat(ann.start().notVoting()).hasSize(StorageRig.PARTITIONS);
    }

    @Test
    void aMachineThatLosesPowerIssuesNoDotTwiceAndVotesOnlyAfterItHasPulledFromEnoughVoters() throws IOException {
        StorageRig ann = started(periodic("ann", 1));
        StorageRig ben = started(rig("ben", 2));
        StorageRig cyd = started(rig("cyd", 3));
        Set<String> issued = new HashSet<>();
        for (int key = 0; key < 50; key++) {
            issued.add(eventOf(ann.put("key " + key, "kept")));
        }
        copy(folder.resolve("ann"), folder.resolve("after"));
        for (int key = 0; key < 50; key++) {
            Delta put = ann.put("key " + key, "lost");
            issued.add(eventOf(put));
            (key % 2 == 0 ? ben : cyd).apply(put);
        }
        cutLog(folder.resolve("after/engine"));
        StorageRig after = periodic("after", 1).takingCopyForOriginal().onMachineBoot("boot 2");
        assertThat(after.start()).satisfies(assumed -> {
            assertThat(assumed.actor()).contains(new Actor(1, 2));
            assertThat(assumed.notVoting()).hasSize(StorageRig.PARTITIONS);
        });
        after.pull(ben);
        after.assertRefuses(putting("key 1", "too early"), Refusal.Reason.NOT_VOTING);
        after.pull(cyd);
        for (int key = 0; key < 50; key++) {
            assertThat(after.values("key " + key)).containsExactly("lost");
            assertThat(issued.add(eventOf(after.put("key " + key, "new")))).isTrue();
        }
    }

    /** The dot of a put, which is unique in its partition. */
    private static String eventOf(Delta put) {
        return new Partitioning(StorageRig.PARTITIONS).partitionOf(put.key()) + " " + put.events();
    }

    @Test
    void aKilledProcessVotesAtOnceBecauseTheMachineHasItsWrites() throws IOException {
        StorageRig ann = started(periodic("ann", 1));
        ann.put("cart", "apples");
        copy(folder.resolve("ann"), folder.resolve("after"));
        StorageRig after = periodic("after", 1).takingCopyForOriginal();
        assertThat(after.start().notVoting()).isEmpty();
        assertThat(after.values("cart")).containsExactly("apples");
    }

    @Test
    void aCopiedFolderDoesNotVoteUnlessSomebodyKnowsThatItIsTheNewest() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        ann.put("cart", "apples");
        ann.close();
        copy(folder.resolve("ann"), folder.resolve("moved"));
        copy(folder.resolve("ann"), folder.resolve("copy"));
        assertThat(rig("moved", 1).accepted().start().notVoting()).isEmpty();
        StorageRig copy = rig("copy", 1);
        assertThat(copy.start().notVoting()).hasSize(StorageRig.PARTITIONS);
        assertThat(copy.restart().notVoting()).as("once is enough").hasSize(StorageRig.PARTITIONS);
        copy.close();
        assertThat(copy.accepted().start().notVoting())
                .as("somebody says so after it was marked")
                .isEmpty();
        copy.close();
        assertThat(rig("copy", 1).start().notVoting()).as("for good").isEmpty();
    }

    @Test
    void anOldCopyOfTheFilesBesideTheIdentityOfTodayDoesNotVoteUntilItHasPulledFromEnoughVoters() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        StorageRig ben = started(rig("ben", 2));
        StorageRig cyd = started(rig("cyd", 3));
        copy(folder.resolve("ann/engine"), folder.resolve("old"));
        Delta put = ann.put("cart", "apples");
        ben.apply(put);
        ann.close();
        delete(folder.resolve("ann/engine"));
        copy(folder.resolve("old"), folder.resolve("ann/engine"));
        assertThat(ann.start().notVoting()).hasSize(StorageRig.PARTITIONS);
        assertThat(ann.restart().notVoting()).as("after a restart").hasSize(StorageRig.PARTITIONS);
        ann.pull(ben);
        ann.pull(cyd);
        assertThat(ann.values("cart")).containsExactly("apples");
        assertThat(ann.restart().notVoting()).isEmpty();
    }

    @Test
    void aCopyOfTheFilesThatSomebodySaysIsTheNewestVotes() throws IOException {
        StorageRig ann = started(rig("ann", 1));
        copy(folder.resolve("ann/engine"), folder.resolve("old"));
        ann.close();
        delete(folder.resolve("ann/engine"));
        copy(folder.resolve("old"), folder.resolve("ann/engine"));
        assertThat(ann.accepted().start().notVoting()).isEmpty();
        ann.close();
        assertThat(rig("ann", 1).start().notVoting()).as("for good").isEmpty();
    }

    @Test
    void aMachineThatStopsAfterACleanStopLosesNothing() {
        StorageRig ann = started(periodic("ann", 1));
        ann.put("cart", "apples");
        ann.close();
        assertThat(ann.onMachineBoot("boot 2").start().notVoting()).isEmpty();
        assertThat(ann.values("cart")).containsExactly("apples");
    }

    @Test
    void aStopBeforeTheMandateDoesNotMakeAnEarlierPowerLossHarmless() throws IOException {
        StorageRig ann = started(periodic("ann", 1));
        ann.put("cart", "apples");
        copy(folder.resolve("ann"), folder.resolve("after"));
        StorageRig after = periodic("after", 1).takingCopyForOriginal().onMachineBoot("boot 2");
        after.open();
        after.close();
        after.open();
        await(after.storage().call(new Requests.Assume(other(after, "d".repeat(32), "n1", 1))));
        after.close();
        assertThat(after.start().notVoting()).hasSize(StorageRig.PARTITIONS);
    }

    private StorageRig periodic(String name, int node) {
        return rig(name, node).with(StorageRig.settings(StorageSettings.Durability.PERIODIC));
    }

    /** Drops the end of each journal, as a machine does that had not yet written it to the disk. */
    private static void cutLog(Path engine) throws IOException {
        for (Path journal : MoreFiles.listFiles(engine.resolve("journal"))) {
            Path segment = Collections.max(
                    MoreFiles.listFiles(journal),
                    Comparator.comparingLong(file -> file.toFile().length()));
            byte[] bytes = Files.readAllBytes(segment);
            int last = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("kept");
            Arrays.fill(bytes, last, bytes.length, (byte) 0);
            Files.write(segment, bytes);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (!file.getFileName().toString().equals("LOCK")) {
                    Files.copy(file, target);
                }
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
