package io.dotkv.cluster.membership;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterPeer.Knowledge;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.MemberTest;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.cluster.api.state.SettingsChange;
import io.dotkv.cluster.api.state.SettingsRecord;
import io.dotkv.cluster.api.state.States;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JoinAdmissionTest {
    @Test
    void aClusterWithSettingsAdmitsNoOlderNode() {
        MemberTable table = new MemberTable(new NodeId("a"));
        table.put(MemberTest.member("a", 1, Health.ALIVE, "0", 0));
        JoinAdmission admission = new JoinAdmission(table, 0);
        Member current = MemberTest.member("b", 1, Health.ALIVE, "1", 0);
        Knowledge old = new Knowledge(current.withFormat(Feature.UNKNOWN_FORMAT), List.of(), Optional.empty(), 0);
        ClusterState state = States.formedBy("a");
        table.learn(Agreement.of(state));
        admission.check(old);
        table.learn(
                Agreement.of(States.after(state, new SettingsChange(new SettingsRecord(1, KeyspaceSettings.DEFAULT)))));
        admission.check(new Knowledge(current, List.of(), Optional.empty(), 0));
        assertThatThrownBy(() -> admission.check(old)).hasMessageContaining("Upgrade that node");
    }
}
