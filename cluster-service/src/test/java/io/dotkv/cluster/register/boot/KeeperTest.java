package io.dotkv.cluster.register.boot;

import static io.dotkv.cluster.api.state.States.acceptor;
import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.boot;
import static io.dotkv.cluster.api.state.States.formedIn;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.BootGrants.Grant;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.BootReserve;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.RegisteredMember;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.testkit.Seeds;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The keepers of eu1, whose reserve has the numbers 2 to 65, and the rounds in which its processes ask them. */
class KeeperTest {
    private static final ClusterState STATE = after(formedIn("eu1", "eu2", "eu3", "eu4", "us1"), boot("eu1", 0, 7));
    private static final BootReserve RESERVE =
            STATE.member(node("eu1")).orElseThrow().reserve();
    private static final AcceptorId EU2 = acceptor("eu2");

    private final List<Keeper> keepers = RESERVE.keepers().stream()
            .map(id -> new Keeper(id, KeptGrants.NONE))
            .toList();
    private final Keeper eu2 = keepers.getFirst();

    private static BootGrants.Request request(AcceptorId keeper, Grant wanted) {
        return new BootGrants.Request(STATE.clusterId(), acceptor("eu1"), keeper, wanted, STATE.version());
    }

    private static BootGrants.Answer ask(Keeper keeper, int boot, long life) {
        return keeper.answer(request(EU2, new Grant(boot, life)), STATE, AcceptorStart.FIRST);
    }

    private void ask(GrantRound round, int... indexes) {
        for (int index : indexes) {
            AcceptorId id = RESERVE.keepers().get(index);
            round.answered(id, keepers.get(index).answer(request(id, round.wanted()), STATE, AcceptorStart.FIRST));
        }
    }

    @Test
    void aNumberGoesToOneProcessAsOftenAsThatAsks() {
        assertThat(ask(eu2, 3, 8).last()).isEqualTo(new Grant(3, 8));
        assertThat(List.of(ask(eu2, 3, 8), ask(eu2, 3, 9), ask(eu2, 2, 9)))
                .allSatisfy(answer -> assertThat(answer.last()).isEqualTo(new Grant(3, 8)));
    }

    @Test
    void theFormerGrantIsThatOfAnotherProcess() {
        ask(eu2, 2, 8);
        ask(eu2, 3, 9);
        assertThat(ask(eu2, 4, 9).former()).isEqualTo(new Grant(2, 8));
    }

    @Test
    void nothingIsGivenOutsideTheReserveOrByAnotherDiskOrToAnotherDisk() {
        Grant wanted = new Grant(2, 8);
        AcceptorId newDisk = new AcceptorId(EU2.node(), "eu2-2");
        BootGrants.Request ofNewDisk =
                new BootGrants.Request(STATE.clusterId(), new AcceptorId(node("eu1"), "eu1-2"), EU2, wanted, 1);
        assertThat(List.of(
                        ask(eu2, 1, 8),
                        ask(eu2, 66, 8),
                        eu2.answer(ofNewDisk, STATE, AcceptorStart.FIRST),
                        new Keeper(newDisk, KeptGrants.NONE)
                                .answer(request(newDisk, wanted), STATE, AcceptorStart.FIRST)))
                .allSatisfy(answer -> assertThat(answer.last()).isEqualTo(Grant.NONE));
        assertThat(eu2.kept()).isEqualTo(KeptGrants.NONE);
    }

    @Test
    void grantsOutliveTheProcessAndDamageIsRefused() throws MalformedException {
        ask(eu2, 2, 8);
        byte[] saved = eu2.kept().encode();
        assertThat(ask(new Keeper(EU2, KeptGrants.decode(saved)), 2, 9).last()).isEqualTo(new Grant(2, 8));
        saved[saved.length / 2] ^= 1;
        assertThatThrownBy(() -> KeptGrants.decode(saved)).isInstanceOf(MalformedException.class);
    }

    @Test
    void aCopyGivesOnlyFromReservesThatWereMadeAfterItHasReadTheRegister() {
        Keeper copy = new Keeper(EU2, KeptGrants.NONE.ofCopy());
        assertThat(ask(copy, 2, 8).last()).isEqualTo(Grant.NONE);
        copy.hasRead(STATE.version(), AcceptorStart.FIRST);
        assertThat(ask(copy, 2, 8).last()).isEqualTo(Grant.NONE);
        assertThat(copy.distrusted(STATE)).extracting(RegisteredMember::node).containsExactly(node("eu1"));

        ClusterState renewed = after(STATE, new BootChange.RenewReserve(node("eu1"), "eu1-1", RESERVE.version()));
        assertThat(copy.distrusted(renewed)).isEmpty();
        assertThat(copy.answer(request(EU2, new Grant(66, 8)), renewed, AcceptorStart.FIRST)
                        .last())
                .isEqualTo(new Grant(66, 8));
    }

    @Test
    void aCopyFromBeforeTheFirstGrantIsKnownByTheStartOfTheAcceptor() {
        assertThat(eu2.answer(request(EU2, new Grant(2, 8)), STATE, new AcceptorStart(2, 99))
                        .last())
                .isEqualTo(Grant.NONE);
    }

    @Test
    void aRoundPassesTheNumbersOfOthersAndLearnsWhoHadTheLast() {
        ask(new GrantRound(RESERVE, 8), 0, 1);
        GrantRound round = new GrantRound(RESERVE, 9);
        ask(round, 2, 1, 1);
        assertThat(round.granted()).isEmpty();
        assertThat(round.trouble()).contains("2 of the keepers eu2, eu3, eu4", "none comes from eu2, eu4");
        ask(round, 2);
        assertThat(round.granted()).contains(new GrantRound.Granted(3, new Grant(2, 8), STATE.version()));
    }

    @Test
    void aRoundEndsWithItsReserve() {
        ask(eu2, 65, 8);
        GrantRound round = new GrantRound(RESERVE, 9);
        ask(round, 0);
        assertThat(round.awaited()).isEmpty();
        assertThat(round.trouble()).contains("has used all 64 boots");
    }

    @Test
    void processesThatAskInAnyOrderGetDifferentNumbers() {
        Seeds.run(100, random -> {
            KeeperTest fresh = new KeeperTest();
            List<GrantRound> rounds = LongStream.rangeClosed(1, 4)
                    .mapToObj(life -> new GrantRound(RESERVE, life))
                    .toList();
            for (int step = 0; step < 60; step++) {
                fresh.ask(rounds.get(random.nextInt(4)), random.nextInt(3));
            }
            assertThat(rounds.stream()
                            .flatMap(round -> round.granted().stream())
                            .map(GrantRound.Granted::boot))
                    .doesNotHaveDuplicates();
        });
    }
}
