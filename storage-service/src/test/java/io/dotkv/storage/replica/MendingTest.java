package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.RowRepair;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A damaged row is replaced by what the others have, whatever the own clock covers. */
class MendingTest {
    private static final String CART = "cart";

    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);
    private final Peer cyd = new Peer(3);

    private Row of(Peer... donors) {
        Row joined = Row.EMPTY;
        for (Peer donor : donors) {
            joined = joined.join(donor.row(CART));
        }
        return joined;
    }

    private static RowRepair mend(Peer peer, Row row, boolean acceptsLoss) {
        RowRepair mended = peer.replica.replicatedWrites().mend(Key.of(CART), row, acceptsLoss);
        peer.write();
        return mended;
    }

    private void everywhere(Delta delta) {
        List.of(ann, ben, cyd).forEach(peer -> peer.apply(delta));
    }

    private void heal(String... values) {
        Peer.pullAll(List.of(ann, ben, cyd));
        Peer.pullAll(List.of(ann, ben, cyd));
        for (Peer peer : List.of(ann, ben, cyd)) {
            peer.strip();
            assertThat(peer.clock()).isEqualTo(ann.clock());
            assertThat(peer.values(CART)).containsExactly(values);
            assertThat(peer.stored(CART)).isEqualTo(ann.stored(CART));
        }
    }

    @Test
    void aRowThatIsUnreadableWhileAnotherReplicaLacksAWriteOfItIsRepairedFromThePeersAndNoDeleteSpreads() {
        everywhere(ann.put(CART, "apples"));
        Delta second = cyd.put(CART, "pears");
        ann.apply(second);
        ann.damage(CART);
        assertThatThrownBy(() -> ann.replica.read(Key.of(CART), false)).isInstanceOf(DamagedRowException.class);
        ben.pull(ann);
        assertThat(ben.values(CART)).containsExactly("apples");
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.REPLACED);
        assertThat(ann.values(CART)).containsExactly("pears");
        heal("pears");
    }

    @Test
    void theCacheOfHotRowsHidesDamageNeitherFromReadersNorFromTheRepair() {
        everywhere(ann.put(CART, "apples"));
        Row stored = ann.stored(CART);
        ann.damage(CART);
        ann.replica.hotRows().keepEveryRead(true);
        ann.replica.hotRows().read(Key.of(CART), stored);

        assertThatThrownBy(() -> ann.replica.read(Key.of(CART), false)).isInstanceOf(DamagedRowException.class);
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.REPLACED);
        heal("apples");
    }

    @Test
    void aDeletedKeyStaysDeletedWhenItsRowIsMended() {
        everywhere(ann.put(CART, "apples"));
        ann.damage(CART);
        Delta deletion = ben.delete(CART);
        cyd.apply(deletion);
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.REPLACED);
        assertThat(ann.values(CART)).isEmpty();
        heal();
    }

    @Test
    void aNewEventThatComesWithTheRowEntersClockAndLogSoThatOthersGetItFromHere() {
        everywhere(ann.put(CART, "apples"));
        ann.damage(CART);
        Delta news = ben.put(CART, "pears");
        assertThat(mend(ann, of(ben), false)).isEqualTo(RowRepair.REPLACED);
        assertThat(ann.clock().containsAll(news.context().with(news.events().getFirst())))
                .isTrue();
        cyd.pull(ann);
        assertThat(cyd.values(CART)).containsExactly("pears");
        heal("pears");
    }

    @Test
    void anEventThatOnlyTheDamagedRowHadIsWaitedForAndThenLostOnAllReplicasAlike() {
        everywhere(ann.put(CART, "apples"));
        ann.put(CART, "only here");
        ann.damage(CART);
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.EVENTS_MISSING);
        assertThatThrownBy(() -> ann.replica.read(Key.of(CART), false)).isInstanceOf(DamagedRowException.class);
        assertThat(mend(ann, of(ben, cyd), true)).isEqualTo(RowRepair.REPLACED);
        heal("apples");
    }

    @Test
    void anEventOfAnotherKeyThatTheDonorsLackDoesNotHoldTheMendingUp() {
        everywhere(ann.put(CART, "apples"));
        ann.put("other", "only here");
        ann.damage(CART);
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.REPLACED);
        heal("apples");
    }

    @Test
    void aReadableRowIsJoinedAndNotReplaced() {
        everywhere(ann.put(CART, "apples"));
        Delta news = ann.put(CART, "pears");
        assertThat(mend(ann, of(ben, cyd), true)).isEqualTo(RowRepair.READABLE);
        assertThat(ann.values(CART)).containsExactly("pears");
        ben.apply(news);
        heal("pears");
    }

    @Test
    void theMarkOfAResidualGoesWithTheRowThatHadIt() {
        everywhere(ann.put(CART, "apples"));
        ben.put("other", "b");
        Delta later = ben.put(CART, "pears", ben.row(CART).context());
        ann.apply(later);
        assertThat(ann.stored(CART).context().isEmpty()).isFalse();
        ann.damage(CART);
        cyd.pull(ben);
        ann.pull(ben);
        assertThat(mend(ann, of(ben, cyd), false)).isEqualTo(RowRepair.REPLACED);
        assertThat(new PartitionStore(Peer.PARTITION).isMarkedResidual(ann.engine, Key.of(CART)))
                .isEqualTo(!ann.stored(CART).context().isEmpty());
        heal("pears");
        assertThat(new PartitionStore(Peer.PARTITION).isMarkedResidual(ann.engine, Key.of(CART)))
                .isFalse();
    }

    @Test
    void aFullAnswerThatIsUnderWayIsGivenUpByAMending() {
        Peer old = new Peer(1, 2, 0);
        Delta first = ben.put(CART, "apples");
        List.of(old, cyd).forEach(peer -> peer.apply(first));
        Delta removal = old.delete(CART);
        old.checkpoint();
        List<PullMessage> answer = old.answer(cyd.asking());
        answer.subList(0, answer.size() - 1).forEach(cyd::absorb);
        cyd.damage(CART);
        assertThat(mend(cyd, ben.row(CART), false)).isEqualTo(RowRepair.REPLACED);
        cyd.absorb(answer.getLast());
        assertThat(cyd.clock().containsAll(old.clock())).isFalse();
        assertThat(cyd.values(CART)).containsExactly("apples");
        assertThat(removal.leaves()).isEmpty();
        cyd.pull(old);
        assertThat(cyd.values(CART)).isEmpty();
    }
}
