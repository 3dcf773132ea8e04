package io.dotkv.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterPeer.Knowledge;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.MemberTest;
import io.dotkv.cluster.api.PeerRefusedException.Reason;
import io.dotkv.cluster.api.state.RuleChange;
import io.dotkv.cluster.api.state.StateChange;
import io.dotkv.cluster.api.state.States;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionRule;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinAdmissionTest {
    private final MemberTable table = new MemberTable(new NodeId("a"));
    private final JoinAdmission admission = new JoinAdmission(table, 0);

    private static Member member(String name, int format) {
        return MemberTest.member(name, 1, Health.ALIVE, name, 0).withFormat(format);
    }

    private void admit(Member sender) {
        admission.check(new Knowledge(sender, List.of(), Optional.empty(), 0));
    }

    @Test
    void aMixedClusterAdmitsTheLastReleaseAndNoOlderOne() {
        table.put(member("a", Feature.CURRENT_FORMAT));
        table.put(member("c", Feature.OLDEST_FORMAT));
        table.learn(Agreement.of(States.formedBy("a", "c")));

        admit(member("b", Feature.OLDEST_FORMAT));

        for (int format : List.of(Feature.UNKNOWN_FORMAT, Feature.OLDEST_FORMAT - 1)) {
            assertThatThrownBy(() -> admit(member("b", format))).hasMessageContaining("Upgrade that node");
        }
    }

    @Test
    void aNewcomerDoesNotStopTheMemberWhoseNameItHas() {
        table.put(member("a", Feature.CURRENT_FORMAT));
        Knowledge namesake = new Knowledge(
                MemberTest.member("a", 1, Health.ALIVE, "other", 0),
                List.of(),
                Optional.of(States.formation("a", "c")),
                0);

        assertThatThrownBy(() -> admission.check(namesake)).hasFieldOrPropertyWithValue("reason", Reason.NAME_IN_DOUBT);
        table.learn(Agreement.of(States.formedBy("a", "c")));
        assertThatThrownBy(() -> admission.check(namesake)).hasFieldOrPropertyWithValue("reason", Reason.NAME_TAKEN);
    }

    @Test
    void aNodeThatWaitsForTheUpgradeOfAMemberDoesNotStopThatMember() {
        Member old = member("b", Feature.OLDEST_FORMAT - 1);
        table.put(member("a", Feature.CURRENT_FORMAT));
        table.learn(Agreement.of(States.formedBy("a", "b")));

        assertThatCode(() -> admit(old)).as("before its record has arrived").doesNotThrowAnyException();
        table.put(old);
        assertThatCode(() -> admit(old)).doesNotThrowAnyException();
        assertThat(table.tooOld()).containsExactly(old.node());
    }

    @Test
    void aClusterWithRulesRefusesOnlyReleasesWithoutRulesWhileAMemberIsUnknown() {
        var begun = (StateChange.Outcome.Changed)
                new RuleChange.Begin(2, PartitionRule.KEY, PartitionRule.SLOT).apply(States.formedBy("a", "c"));
        table.put(member("a", Feature.CURRENT_FORMAT));
        table.learn(Agreement.of(begun.state()));
        admit(member("b", Feature.CURRENT_FORMAT));
        assertThatCode(() -> admit(member("c", 7))).as("a member of 1.3.0").doesNotThrowAnyException();
        assertThatThrownBy(() -> admit(member("b", 6))).hasMessageContaining("Upgrade that node");
    }
}
