package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.acceptor;
import static io.dotkv.cluster.api.state.States.after;
import static io.dotkv.cluster.api.state.States.boot;
import static io.dotkv.cluster.api.state.States.formedBy;
import static io.dotkv.cluster.api.state.States.formedIn;
import static io.dotkv.cluster.api.state.States.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.state.BootChange.RenewReserve;
import io.dotkv.cluster.api.state.StateChange.Outcome;
import io.dotkv.cluster.api.state.StateChange.Refusal;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BootChangeTest {
    private static final ClusterState BOOTED = after(formedIn("eu1", "eu2", "eu3", "us1"), boot("eu2", 0, 7));

    private static RegisteredMember eu2(ClusterState state) {
        return state.member(node("eu2")).orElseThrow();
    }

    private static StateChange record(int boot, long life) {
        return new BootChange.RecordBoot(node("eu2"), "eu2-1", boot, life, "disk");
    }

    private static StateChange renew(ClusterState state) {
        return new RenewReserve(node("eu2"), "eu2-1", eu2(state).reserve().version());
    }

    private static StateChange join(String name) {
        return new MemberChange.Join(node(name), name + "-1", Optional.empty(), "eu");
    }

    @Test
    void theFirstBootBringsAReserveThatTheNextMembersOfTheRegionKeep() {
        assertThat(eu2(BOOTED).reserve())
                .isEqualTo(new BootReserve(2, List.of(acceptor("eu3"), acceptor("eu1")), BOOTED.version()));
        assertThat(RenewReserve.isDue(BOOTED, eu2(BOOTED))).isFalse();
    }

    @Test
    void thereIsNoReserveWithoutRegionsOrForAMemberThatIsAlone() {
        for (ClusterState state :
                List.of(after(formedBy("eu1", "us1"), boot("us1", 0, 7)), after(BOOTED, boot("us1", 0, 7)))) {
            RegisteredMember member = state.member(node("us1")).orElseThrow();
            assertThat(member.reserve()).isEqualTo(BootReserve.NONE);
            assertThat(RenewReserve.isDue(state, member)).isFalse();
        }
    }

    @Test
    void aBootFromTheRegisterLiesAboveTheReserveAndBelowANewOne() {
        RegisteredMember member = eu2(after(BOOTED, boot("eu2", 1, 8)));
        assertThat(member.boot()).isEqualTo(66);
        assertThat(member.reserve().first()).isEqualTo(67);
    }

    @Test
    void aRecordNamesTheProcessAndKeepsTheReserve() {
        ClusterState recorded = after(BOOTED, record(4, 8));
        assertThat(eu2(recorded))
                .extracting(
                        RegisteredMember::boot,
                        RegisteredMember::life,
                        RegisteredMember::formerLife,
                        RegisteredMember::reserve)
                .containsExactly(4, 8L, 7L, eu2(BOOTED).reserve());
        assertThat(after(recorded, record(4, 8))).isEqualTo(recorded);
        assertThat(eu2(after(recorded, record(5, 8))).formerLife()).isEqualTo(7);
    }

    @Test
    void aRecordNeverLowersTheBoot() {
        ClusterState higher = after(BOOTED, boot("eu2", 1, 8));
        assertThat(record(2, 8).apply(higher)).isEqualTo(new Outcome.Changed(higher, 66));
        assertThat(((Outcome.Refused) record(2, 9).apply(higher)).reason()).isEqualTo(Refusal.STALE);
    }

    @Test
    void aNumberThatWasNeverReservedIsNotRecorded() {
        assertThat(((Outcome.Refused) record(66, 8).apply(BOOTED)).reason()).isEqualTo(Refusal.UNFIT);
    }

    @Test
    void aReserveIsRenewedOnceWhenHalfOfItIsUsed() {
        ClusterState half = after(BOOTED, record(33, 8));
        assertThat(RenewReserve.isDue(half, eu2(half))).isFalse();
        ClusterState more = after(half, record(34, 9));
        assertThat(RenewReserve.isDue(more, eu2(more))).isTrue();
        ClusterState renewed = after(more, renew(more));
        assertThat(eu2(renewed).reserve().first()).isEqualTo(66);
        assertThat(after(renewed, renew(more))).isEqualTo(renewed);
        assertThat(eu2(after(renewed, record(35, 10))).boot())
                .as("a boot of the old reserve")
                .isEqualTo(35);
    }

    @Test
    void keepersAreOutdatedWhenOneHasAnotherDiskOrThereCouldBeMore() {
        ClusterState replaced = after(BOOTED, new MemberChange.Join(node("eu1"), "eu1-2", Optional.of("eu1-1")));
        assertThat(RenewReserve.isDue(replaced, eu2(replaced))).isTrue();
        ClusterState four = after(BOOTED, join("eu4"));
        assertThat(RenewReserve.isDue(four, eu2(four))).isTrue();
        ClusterState five = after(four, renew(four), join("eu5"));
        assertThat(eu2(five).reserve().keepers()).hasSize(3);
        assertThat(RenewReserve.isDue(five, eu2(five))).isFalse();
    }

    @Test
    void aFormerHolderIsRememberedUpToTheEndOfItsReserve() {
        List<PartitionId> first = List.of(new PartitionId(0));
        ClusterState moved = after(
                BOOTED,
                States.move(1, first.getFirst(), 1, 3, 4),
                new LayoutChange.Advance(2, first),
                new LayoutChange.Advance(3, first));
        assertThat(moved.layout().placementOf(0).former()).containsEntry(2, 65);
    }

    @Test
    void theStateKeepsItsReservesOnDisk() throws MalformedException {
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(BOOTED))).isEqualTo(BOOTED);
    }
}
