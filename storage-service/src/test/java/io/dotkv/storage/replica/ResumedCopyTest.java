package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.PullMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Cyd has lost its disk, and its copy is interrupted after six of ten rows. */
class ResumedCopyTest {
    private final Peer ann = new Peer(1, 2, 3);
    private final Peer ben = new Peer(2, 2, 3);
    private final Peer cyd = new Peer(3, 2, 3);
    private final Delta deleted = ann.put("k2 deleted", "v");

    ResumedCopyTest() {
        ben.apply(deleted, ann.delete("k2 deleted"));
        for (int number = 0; number < 10; number++) {
            ben.apply(ann.put("k" + number * 3 % 10, "old"));
        }
        ben.checkpoint();
        cyd.loseDisk();
        ann.checkpoint().answer(cyd.asking()).subList(0, 6).forEach(cyd::absorb);
        cyd.restart();
    }

    private List<Key> pull(Peer from) {
        List<Key> sent = new ArrayList<>();
        for (PullMessage message : from.answer(cyd.asking())) {
            cyd.absorb(message);
            if (message instanceof PullMessage.Rows rows) {
                rows.deltas().forEach(delta -> sent.add(delta.key()));
            }
        }
        return sent;
    }

    private static List<Key> keys(int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> Key.of("k" + number)).toList();
    }

    @Test
    void anotherDonorSendsTheRestAndWhatChangedMeanwhile() {
        ben.put("k1", "new");
        ben.delete("k3");
        assertThat(pull(ben)).isEqualTo(keys(1, 3, 6, 7, 8, 9));
        assertThat(cyd.clock()).isEqualTo(ben.clock());
        assertThat(cyd.values("k1")).containsExactly("new");
        assertThat(cyd.values("k3")).isEmpty();
        assertThat(cyd.asking().resume()).isEmpty();
    }

    @Test
    void aDeletedValueOfACopiedRangeStaysDeletedAfterTheRestart() {
        cyd.apply(deleted);
        assertThat(pull(ann)).isEqualTo(keys(6, 7, 8, 9));
        assertThat(cyd.values("k2 deleted")).isEmpty();
    }

    @Test
    void theCopyStartsAgainWhenTheLogNoLongerHasTheChanges() {
        ann.delete("k3");
        for (int times = 0; times < 5; times++) {
            ann.put("k9", "new");
        }
        assertThat(pull(ann.checkpoint())).isEqualTo(keys(0, 1, 2, 4, 5, 6, 7, 8, 9));
        assertThat(cyd.clock()).isEqualTo(ann.clock());
        assertThat(cyd.values("k3")).isEmpty();
    }

    @Test
    void theClockIsNotTakenWhenAChangeOfASkippedKeyWasLost() {
        Dot deletion = ben.delete("k3").events().getFirst();
        ben.answer(cyd.asking()).stream().skip(1).forEach(cyd::absorb);
        assertThat(cyd.clock().contains(deletion)).isFalse();
    }

    @Test
    void norWhenThatChangeIsBeyondAGapInTheClockOfTheDonor() {
        ann.put("k9", "new");
        Delta deletion = ann.delete("k3");
        ben.apply(deletion).answer(cyd.asking()).stream().skip(1).forEach(cyd::absorb);
        assertThat(cyd.clock().contains(deletion.events().getFirst())).isFalse();
    }

    @Test
    void theNextDonorContinuesAtARowThatOneCouldNotRead() {
        assertThat(pull(ann.damage("k8"))).isEqualTo(keys(6, 7, 9));
        assertThat(pull(ben)).isEqualTo(keys(8, 9));
        assertThat(cyd.clock()).isEqualTo(ben.clock());
    }

    @Test
    void aRequestDoesNotListTheRowsThatWereCopied() {
        assertThat(cyd.clock().size()).isEqualTo(6);
        assertThat(cyd.asking().clock()).isEqualTo(DotSet.EMPTY);
    }

    @Test
    void anotherNewReplicaDoesNotSetTheCopyBack() {
        Peer dan = new Peer(4, 2, 0);
        dan.loseDisk();
        ann.answer(dan.asking()).subList(0, 3).forEach(dan::absorb);
        pull(dan.checkpoint());
        assertThat(pull(ben)).isEqualTo(keys(6, 7, 8, 9));
    }

    @Test
    void eventsOfRetiredActorsMakeAReplicaOutdatedOnlyIfItHadSomeBeforeTheCopy() {
        Retirements agreed = new Retirements(1, new TreeMap<>(Map.of(1, 2)), new TreeMap<>());
        Peer empty = new Peer(4);
        Peer outdated = new Peer(5).apply(deleted);
        for (Peer peer : List.of(empty, outdated)) {
            ben.answer(peer.asking(), DotSet.allBelow(new Actor(1, 2)), ben.engine)
                    .subList(0, 3)
                    .forEach(peer::absorb);
            peer.restart();
        }
        assertThat(empty.clock().size()).isEqualTo(3);
        assertThat(empty.replica.holdsRetiredEvents(agreed)).isFalse();
        assertThat(outdated.replica.holdsRetiredEvents(agreed)).isTrue();
    }
}
