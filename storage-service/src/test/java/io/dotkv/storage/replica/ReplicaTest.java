package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import io.dotkv.storage.replica.store.ResidualSweep;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);

    @Test
    void aPutWithoutContextReplacesWhatTheReplicaHasSeen() {
        ann.put("cart", "apples");
        StampedWrite second = ann.mutate(Key.of("cart"), Bytes.utf8("pears"), Optional.empty());
        assertThat(ann.values("cart")).containsExactly("pears");
        assertThat(second.replaced()).isEqualTo(1);
        assertThat(second.repeated()).isFalse();
    }

    @Test
    void aPutWithAContextReplacesExactlyWhatItCovers() {
        ann.put("cart", "apples");
        DotSet seen = ann.row("cart").context();
        ann.put("cart", "pears", seen);
        ann.put("cart", "plums", seen);
        assertThat(ann.values("cart")).containsExactly("pears", "plums");
        ann.put("cart", "all", ann.row("cart").context());
        assertThat(ann.values("cart")).containsExactly("all");
    }

    @Test
    void aPutWithAnEmptyContextReplacesNothing() {
        ann.put("cart", "apples");
        ann.put("cart", "pears", DotSet.EMPTY);
        assertThat(ann.values("cart")).containsExactly("apples", "pears");
    }

    @Test
    void theLeafOfADeltaEntersTheClockEvenIfNoEventNamesIt() {
        Delta put = ann.put("cart", "apples");
        ben.apply(new Delta(put.key(), put.leaves(), put.context(), List.of()));
        assertThat(ben.clock()).isEqualTo(ann.clock());
    }

    @Test
    void strippingGoesOnBehindRowsThatCannotBeStripped() {
        for (int number = 0; number < 5; number++) {
            // The replaced value never arrives, so this residual stays.
            ann.put("a" + number, "1");
            ben.apply(ann.put("a" + number, "2"));
        }
        Peer cyd = new Peer(3);
        Delta first = cyd.put("z", "1");
        ben.apply(cyd.put("z", "2"));
        ben.apply(first);
        for (int round = 0; round < 3; round++) {
            ben.replica.maintenance().strip(3);
            ben.write();
        }
        assertThat(ben.stored("z").context()).isEqualTo(DotSet.EMPTY);
        assertThat(ben.stored("a0").context()).isNotEqualTo(DotSet.EMPTY);
        CountingView view = new CountingView(ben.engine);
        assertThat(new ResidualSweep(new PartitionStore(Peer.PARTITION)).next(view, DotSet.EMPTY, 3))
                .isEmpty();
        assertThat(view.steps()).isZero();
    }

    @Test
    void largeRowsAreStrippedAFewAtATime() {
        Delta late = ann.put("late", "1");
        for (int number = 0; number < 10; number++) {
            ben.apply(ann.put("k" + number, "v".repeat(1 << 20), ann.clock()));
        }
        ben.apply(late);

        assertThat(ben.replica.maintenance().strip(100)).isEqualTo(100);
        ben.write();

        assertThat(ben.stored("k3").context()).isEqualTo(DotSet.EMPTY);
        assertThat(ben.stored("k4").context()).isNotEqualTo(DotSet.EMPTY);
        assertThat(ben.strip().stored("k4").context()).isEqualTo(DotSet.EMPTY);
        assertThat(ben.stored("k9").context()).isEqualTo(DotSet.EMPTY);
    }

    @Test
    void theManyRowsOfAnAnswerAreStrippedOnceAtItsEnd() {
        Peer donor = new Peer(3, 2, 10_000).batching(32 << 10);
        for (int number = 0; number < 2_500; number++) {
            donor.put("k" + number, "1");
        }
        List<PullMessage> messages = donor.answer(ben.asking());
        messages.subList(0, messages.size() - 2).forEach(ben::absorb);

        assertThat(ben.replica.maintenance().strip(100)).isZero();

        messages.subList(messages.size() - 2, messages.size()).forEach(ben::absorb);
        assertThat(ben.stored("k0").context()).isNotEqualTo(DotSet.EMPTY);
        assertThat(ben.strip().stored("k0").context()).isEqualTo(DotSet.EMPTY);
    }

    @Test
    void aDamagedRowDoesNotHoldUpTheStrippingOfOthers() {
        Delta damaged = ann.put("a", "1");
        Delta first = ann.put("b", "1");
        Delta second = ann.put("b", "2");
        ben.apply(ann.put("a", "2"), second, damaged, first);
        ben.damage("a");
        ben.strip();
        assertThat(ben.stored("b").context()).isEqualTo(DotSet.EMPTY);
    }

    @Test
    void whatLeavesTheLogIsKnownToHaveLeft() {
        Peer forgetful = new Peer(1, 2, 2);
        for (int number = 1; number <= 5; number++) {
            forgetful.put("k" + number, "v");
        }
        assertThat(forgetful.replica.reading().logRecords()).isEqualTo(5);
        forgetful.checkpoint();
        assertThat(forgetful.replica.reading().logRecords()).isEqualTo(2);
        PartitionStore store = new PartitionStore(Peer.PARTITION);
        assertThat(store.pruned(forgetful.engine)).isEqualTo(DotSet.upTo(forgetful.actor(), 3));
        assertThat(store.logRecords(forgetful.engine, forgetful.clock(), (dot, key) -> {}))
                .isEqualTo(2);
        DotSet before = forgetful.clock();
        forgetful.restart();
        assertThat(forgetful.clock()).isEqualTo(before);
        assertThat(forgetful.replica.reading().logRecords()).isEqualTo(2);
    }

    @Test
    void aContextThatNamesMoreOfThisNodeThanItIssuedComesFromNowhere() {
        ann.put("cart", "apples");
        Actor own = ann.actor();
        assertThat(ann.replica.localWrites().isFromNowhere(DotSet.upTo(own, 1), own))
                .isFalse();
        assertThat(ann.replica.localWrites().isFromNowhere(DotSet.upTo(own, 2), own))
                .isTrue();
        assertThat(ann.replica.localWrites().isFromNowhere(DotSet.upTo(new Actor(1, 2), 1), own))
                .isTrue();
        assertThat(ann.replica.localWrites().isFromNowhere(DotSet.upTo(new Actor(2, 9), 9), own))
                .isFalse();
    }

    @Test
    void aRepeatedRequestGivesTheRowThatItsEffectIsPartOf() {
        Delta put = ann.put("cart", "apples");
        ann.put("cart", "pears");
        StampedWrite again = Peer.damageFree(() -> ann.replica.localWrites().repeat(put.events(), put.key()));
        assertThat(again.repeated()).isTrue();
        ben.apply(again.delta());
        assertThat(ben.values("cart")).containsExactly("pears");
        assertThat(ben.clock().contains(put.events().getFirst())).isTrue();
    }

    @Test
    void readersSeeABatchOnlyWhenItIsWritten() throws DamagedRowException {
        ann.put("cart", "apples");
        Dot own = new Dot(ann.actor(), 2);
        ann.replica
                .localWrites()
                .replace(
                        ann.actor(),
                        HybridTime.ZERO,
                        Key.of("cart"),
                        new Mutation.Replace<>(
                                Optional.of(Bytes.utf8("pears")),
                                Optional.of(ann.row("cart").context())),
                        null,
                        Ranking.BY_REPLACED);
        assertThat(ann.values("cart")).containsExactly("apples");
        Engine.Batch batch = new Engine.Batch();
        assertThat(ann.replica.flush(batch)).isTrue();
        assertThat(ann.values("cart")).containsExactly("apples");
        ann.engine.write(batch, true);
        assertThat(ann.values("cart")).containsExactly("apples");
        assertThat(ann.row("cart").context().contains(own)).isFalse();
        ann.replica.written();
        assertThat(ann.values("cart")).containsExactly("pears");
        assertThat(ann.row("cart").context().contains(own)).isTrue();
    }

    @Test
    void aRowThatIsOverwrittenUnreadIsAskedForAgainUntilItsBatchIsShown() throws DamagedRowException {
        ann.put("cart", "apples");
        ann.replica
                .localWrites()
                .replace(
                        ann.actor(),
                        HybridTime.ZERO,
                        Key.of("cart"),
                        new Mutation.Replace<>(Optional.of(Bytes.utf8("pears")), Optional.empty()),
                        null,
                        Ranking.BY_REPLACED);
        Engine.Batch batch = new Engine.Batch();
        assertThat(ann.replica.flush(batch)).isTrue();
        assertThat(ann.values("cart")).containsExactly("apples");

        ann.engine.write(batch, true);
        assertThat(ann.replica.read(Key.of("cart"), true)).isNull();
        ann.replica.written();
        assertThat(ann.values("cart")).containsExactly("pears");
    }

    @Test
    void aDamagedOwnRowKeepsNothingElseOfAPulledMessageOut() {
        ann.put("a", "1");
        ann.put("b", "2");
        ben.put("a", "3");
        ben.damage("a");
        List<PullMessage> messages = ann.batching(10_000).answer(ben.asking());
        assertThatThrownBy(() -> ben.replica.replicatedWrites().absorb(messages.getFirst(), _ -> {}))
                .isInstanceOf(DamagedRowException.class);
        ben.write();
        assertThat(ben.values("b")).containsExactly("2");
        assertThat(ben.clock()).isEqualTo(DotSet.of(List.of(new Dot(ann.actor(), 2), new Dot(ben.actor(), 1))));
    }
}
