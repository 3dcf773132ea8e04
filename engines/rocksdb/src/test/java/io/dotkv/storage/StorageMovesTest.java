package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.await;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.keyIn;
import static io.dotkv.storage.StorageRig.refusal;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.storage.api.HeldPartition;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Refusal.Reason;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Requests;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Storages on RocksDB while partition 0 moves: ann, ben and cyd hold it under layout 1, and dan gets it later. */
@Tag("integration")
class StorageMovesTest {
    private static final PartitionId MOVED = new PartitionId(0);
    private static final String KEY = keyIn(0);
    private static final HeldPartition OTHER = held(1, 1, false, 1, 2, 3);

    @AutoClose
    private final StorageRig ann;

    @AutoClose
    private final StorageRig ben;

    @AutoClose
    private final StorageRig cyd;

    @AutoClose
    private final StorageRig dan;

    StorageMovesTest(@TempDir Path folder) {
        HeldPartition before = held(0, 1, false, 1, 2, 3);
        ann = new StorageRig(folder.resolve("ann"), 1).holding(1, before, OTHER);
        ben = new StorageRig(folder.resolve("ben"), 2).holding(1, before, OTHER);
        cyd = new StorageRig(folder.resolve("cyd"), 3).holding(1, before, OTHER);
        dan = new StorageRig(folder.resolve("dan"), 4);
        ann.start();
    }

    /** A partition whose replicas from before are on these nodes. */
    private static HeldPartition held(int partition, long placement, boolean joining, Integer... donors) {
        List<Integer> nodes = List.of(donors);
        return new HeldPartition(
                new PartitionId(partition), placement, joining, nodes, new HeldPartition.Donors(nodes, 2));
    }

    private static Requests.Mutate putting(String value, long placement) {
        return new Requests.Mutate(
                placement, Key.of(KEY), Optional.of(Bytes.utf8(value)), Optional.empty(), "", soon());
    }

    private static Requests.Read reading(String key, long placement) {
        return new Requests.Read(placement, Key.of(key), soon());
    }

    private static void pull(StorageRig asking, StorageRig from, long placement) {
        Requests.Pull pull =
                new Requests.Pull(placement, asking.node, done(asking.storage().call(new Requests.Clocks(Set.of()))));
        done(from.storage().pull(pull, message -> asking.storage().call(new Requests.Absorb(message))));
    }

    private static boolean votes(StorageRig storage) {
        return done(storage.storage().call(new Requests.Clocks(Set.of(MOVED))))
                .getFirst()
                .voting();
    }

    /** The replica takes the number of its placement with its next batch. */
    private static void untilItKnows(StorageRig storage, long placement) {
        Until.isTrue(
                "it knows the placement",
                () -> done(storage.storage().call(new Requests.Clocks(Set.of(MOVED))))
                                .getFirst()
                                .placement()
                        == placement);
    }

    private static void untilDeleted(StorageRig storage, ReleasedPartition partition) {
        Until.isTrue("it is deleted", () -> storage.assume(partition).released().isEmpty());
    }

    @Test
    void aPartitionThatMovedAwayTakesNoRequestsAndIsKeptUntilItIsHandedOver() {
        ann.put(KEY, "v");
        ReleasedPartition released = new ReleasedPartition(MOVED, 1);
        assertThat(ann.holding(2, OTHER).assume().released()).containsExactly(released);
        assertThat(refusal(ann.storage().call(reading(KEY, 1)))).satisfies(refusal -> {
            assertThat(refusal.reason()).isEqualTo(Reason.NOT_A_REPLICA);
            assertThat(refusal.placement())
                    .as("so that the caller looks for a newer layout")
                    .isEqualTo(2);
        });
        ben.start();
        ben.holding(2, held(0, 2, false, 2, 3), OTHER).assume();
        Until.isTrue("ben can pull from it", () -> {
            pull(ben, ann, 2);
            return done(ben.storage().call(reading(KEY, 2))).leaves().size() == 1;
        });
        untilDeleted(ann, released);
    }

    @Test
    void aPartitionThatMovedAwayWhileTheStorageWasDownIsFoundAndDeletedToo() {
        ann.put(KEY, "v");
        ann.close();
        ReleasedPartition released = new ReleasedPartition(MOVED, 1);
        assertThat(ann.holding(2, OTHER).start().released()).containsExactly(released);
        ann.restart();
        assertThat(ann.assume().released()).as("nothing was handed over").containsExactly(released);
        untilDeleted(ann, released);
        assertThat(ann.restart().released()).isEmpty();
    }

    @Test
    void aNewReplicaVotesWhenItHasPulledFromItsDonorsUnderItsPlacement() {
        ben.start();
        cyd.start();
        ann.put(KEY, "v");
        dan.holding(2, held(0, 2, true, 1, 2)).start();
        assertRefused(dan.storage().call(reading(KEY, 2)), Reason.NOT_VOTING, "still catching up");
        for (StorageRig storage : List.of(ann, ben, cyd)) {
            pull(dan, storage, 2);
        }
        assertThat(votes(dan)).as("they still take writes of layout 1").isFalse();
        for (StorageRig storage : List.of(ann, ben, cyd)) {
            storage.holding(2, held(0, 2, false, 1, 2, 3), OTHER).assume();
            untilItKnows(storage, 2);
        }
        pull(dan, ann, 2);
        pull(dan, cyd, 2);
        assertThat(votes(dan)).as("cyd is no donor").isFalse();
        pull(dan, ben, 2);
        assertThat(votes(dan)).isTrue();
        assertThat(done(dan.storage().call(reading(KEY, 2))).leaves()).hasSize(1);
    }

    @Test
    void aNewReplicaThatRestartsGoesOnWithWhatItHas() {
        ann.put(KEY, "v");
        ann.holding(2, held(0, 2, false, 1, 2, 3), OTHER).assume();
        untilItKnows(ann, 2);
        dan.holding(2, held(0, 2, true, 1, 2)).start();
        pull(dan, ann, 2);
        dan.restart();
        assertThat(votes(dan)).isFalse();
        assertThat(done(dan.storage().call(new Requests.Clocks(Set.of(MOVED))))
                        .getFirst()
                        .clock()
                        .isEmpty())
                .isFalse();
    }

    @Test
    void whoeverGetsAPartitionBackBeginsAnewAndIssuesNoEventTwice() {
        ben.start();
        long last = ann.put(KEY, "v").events().getFirst().counter();
        ann.holding(2, OTHER).assume();
        HeldPartition back = held(0, 3, true, 2, 3);
        assertThat(ann.holding(3, back, OTHER).assume().released())
                .as("the old data goes first")
                .containsExactly(new ReleasedPartition(MOVED, 1));
        untilDeleted(ann, new ReleasedPartition(MOVED, 1));
        Until.isTrue(
                "it has the partition",
                () -> !done(ann.storage().call(new Requests.Clocks(Set.of(MOVED))))
                        .isEmpty());
        assertThat(done(ann.storage().call(new Requests.Clocks(Set.of(MOVED))))
                        .getFirst()
                        .clock()
                        .isEmpty())
                .isTrue();
        cyd.start();
        for (StorageRig donor : List.of(ben, cyd)) {
            donor.holding(3, held(0, 3, false, 2, 3), OTHER).assume();
            untilItKnows(donor, 3);
            pull(ann, donor, 3);
        }
        assertThat(ann.done(putting("w", 3)).delta().events().getFirst().counter())
                .isGreaterThan(last);
    }

    @Test
    void requestsOfAnOlderPlacementAreRefusedForThePartitionThatHasMovedAlone() {
        ann.holding(2, held(0, 2, false, 1, 2, 3), OTHER).assume();
        untilItKnows(ann, 2);
        assertThat(refusal(ann.storage().call(reading(KEY, 1)))).satisfies(refusal -> {
            assertThat(refusal.reason()).isEqualTo(Reason.STALE_PLACEMENT);
            assertThat(refusal.placement()).isEqualTo(2);
        });
        assertThat(ann.refusal(putting("w", 1)).reason()).isEqualTo(Reason.STALE_PLACEMENT);
        done(ann.storage().call(reading(KEY, 2)));
        done(ann.storage().call(reading(keyIn(1), 1)));
    }

    @Test
    void aPlacementIsNotForgottenByARestartUnderAnOlderLayout() {
        ann.holding(2, held(0, 2, false, 1, 2, 3), OTHER).assume();
        untilItKnows(ann, 2);
        ann.holding(1, held(0, 1, false, 1, 2, 3), OTHER).restart();
        assertRefused(ann.storage().call(reading(KEY, 1)), Reason.STALE_PLACEMENT);
    }

    /** Else a coordinator would pass the failure on instead of waiting for the new layout. */
    @Test
    void whoeverIsRefusedUnderAnOlderPlacementIsToldOfANewerOne() throws InterruptedException {
        AtomicBoolean isOver = new AtomicBoolean();
        Queue<Refusal> wrong = new ConcurrentLinkedQueue<>();
        StorageRig.onThreads(2, number -> {
            if (number == 0) {
                for (long layout = 2; layout < 300; layout++) {
                    ann.holding(layout, held(0, layout, false, 1, 2, 3), OTHER).assume();
                }
                isOver.set(true);
            }
            long layout = 1;
            while (!isOver.get()) {
                if (await(ann.mutate(putting("w", layout)).ended) instanceof Outcome.Refused<?>(Refusal refusal)) {
                    if (refusal.placement() <= layout) {
                        wrong.add(refusal);
                    }
                    layout++;
                }
            }
        });
        assertThat(wrong).isEmpty();
    }
}
