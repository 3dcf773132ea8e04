package io.dotkv.cluster.api.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.cluster.api.layout.LayoutMember;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberRoleTest {
    @Test
    void aMemberThatLeavesKeepsItsCapacityAndCountsAsHavingNone() {
        MemberRole leaving = new MemberRole("rack-1", 5, false).leaving(true);
        assertThat(leaving.in(7)).isEqualTo(new LayoutMember(7, "rack-1", 0));
        assertThat(leaving.leaving(false).in(7)).isEqualTo(new LayoutMember(7, "rack-1", 5));
    }

    @Test
    void partitionsMoveToMembersThatStayAndHaveACapacity() {
        assertThat(MemberRole.USUAL.canHold()).isTrue();
        assertThat(MemberRole.USUAL.leaving(true).canHold()).isFalse();
        assertThat(new MemberRole("", 0, false).canHold()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rack 1", "ra/ck", "räck"})
    void theNameOfAZoneHasLettersDigitsDotsHyphensAndUnderscores(String zone) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MemberRole(zone, 1, false))
                .withMessageContaining("at most 100 letters")
                .withMessageContaining(zone);
    }

    @Test
    void theNameOfAZoneHasAtMostAHundredCharacters() {
        assertThat(new MemberRole("z".repeat(100), 1, false).zone()).hasSize(100);
        assertThatIllegalArgumentException().isThrownBy(() -> new MemberRole("z".repeat(101), 1, false));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1_000_001})
    void aCapacityIsUpToAMillion(int capacity) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MemberRole("", capacity, false))
                .withMessageContaining("0 to 1000000, not " + capacity);
    }

    @Test
    void whatAnOperatorSetsStaysUntilThatOptionOfTheNodeChanges() throws MalformedException {
        NodeId a = States.node("a");
        ClusterState set = States.after(
                States.formedBy("a"),
                new MemberChange.OverrideRole(a, "a-1", MemberRole.USUAL, new MemberRole("east", 5, false)));
        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(set))).isEqualTo(set);
        assertThat(States.after(set, new MemberChange.SetRole(a, "a-1", MemberRole.USUAL)))
                .isEqualTo(set);
        ClusterState restarted = States.after(set, new MemberChange.SetRole(a, "a-1", new MemberRole("", 2, false)));
        assertThat(restarted.members().getFirst().role()).isEqualTo(new MemberRole("east", 2, false));
        assertThat(new MemberChange.OverrideRole(a, "a-1", MemberRole.USUAL, new MemberRole("east", 5, false))
                        .apply(restarted))
                .as("a request that comes late")
                .isInstanceOf(StateChange.Outcome.Refused.class);
    }
}
