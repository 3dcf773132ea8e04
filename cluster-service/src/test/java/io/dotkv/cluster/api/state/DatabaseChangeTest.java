package io.dotkv.cluster.api.state;

import static io.dotkv.cluster.api.state.States.after;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.state.DatabaseChange.Begin;
import io.dotkv.cluster.api.state.DatabaseChange.End;
import io.dotkv.cluster.api.state.DatabaseChange.Idle;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.cluster.register.format.SettingsFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each region has one node of its own name, and ap has no replicas. */
class DatabaseChangeTest {

    private static final List<String> NAMES = List.of("ap", "eu", "us");
    private static final ClusterState FIRST = ClusterState.first(new Formation(
                    "ab".repeat(16),
                    Bytes.wrap(new byte[32]),
                    NAMES.stream().map(NodeId::new).toList(),
                    NAMES,
                    4,
                    3)
            .in(NAMES, RegionReplicas.parse("eu=1,us=1")));
    private static final ClusterState CLOSED =
            after(after(after(FIRST, new Begin(0, "", "eu")), new Idle(0, 1, 1)), new Idle(0, 1, 2));
    private static final ClusterState IN_EU = after(after(CLOSED, new Idle(0, 1, 3)), new End(0, 1, false));

    private static String refusal(ClusterState state, StateChange change) {
        return ((StateChange.Outcome.Refused) change.apply(state)).sentence();
    }

    private static DatabaseRegion regionIn(ClusterState state) {
        return state.settings().value().region(0);
    }

    @Test
    void aDatabaseOpensInItsNewRegionOnlyWhenAllMembersAreIdle() {
        assertThat(refusal(CLOSED, new End(0, 1, false))).contains("[us]");
        assertThat(regionIn(IN_EU)).isEqualTo(new DatabaseRegion("eu", null));
    }

    @Test
    void aRepeatedStepChangesNothing() {
        assertThat(after(CLOSED, new Idle(0, 1, 2))).isEqualTo(CLOSED);
        assertThat(after(IN_EU, new Begin(0, "", "eu"))).isEqualTo(IN_EU);
    }

    @Test
    void theStepsOfAnAbortedHandoverDoNotCountForTheNext() {
        ClusterState again = after(after(CLOSED, new End(0, 1, true)), new Begin(0, "", "eu"));

        assertThat(refusal(again, new Idle(0, 1, 3))).contains("has ended");
        assertThat(refusal(again, new End(0, 1, true))).contains("has ended");
    }

    @Test
    void whatDoesNotFitIsRefused() {
        assertThat(refusal(FIRST, new Begin(1, "", "eu"))).contains("strict");
        assertThat(refusal(FIRST, new Begin(0, "", "ap"))).contains("eu, us");
        assertThat(refusal(FIRST, new Begin(0, "", "mars"))).contains("eu, us");
        assertThat(refusal(CLOSED, new Begin(0, "", "us"))).contains("being changed");
        assertThat(refusal(States.formedBy("a"), new Begin(0, "", "eu"))).contains("no regions");
        assertThat(refusal(IN_EU, new RegionChange.SetCounts(IN_EU.regions().replicas(), RegionReplicas.parse("eu=0"))))
                .contains("cluster database 0");
        assertThatIllegalArgumentException().isThrownBy(() -> new Begin(16, "", "eu"));
        assertThatIllegalArgumentException().isThrownBy(() -> new Begin(0, "", "e u"));
    }

    @Test
    void aRegionThatIsGivenUpNeitherKeepsNorGetsADatabase() {
        StateChange giveUp = new RegionChange.GiveUp("eu");
        ClusterState passed = after(IN_EU, giveUp);

        assertThat(regionIn(after(CLOSED, giveUp))).isEqualTo(DatabaseRegion.NONE);
        assertThat(regionIn(after(passed, new End(0, passed.settings().revision(), true))))
                .isEqualTo(new DatabaseRegion("us", null));
    }

    @Test
    void regionsAreAppendedToTheEncodingOnlyWhileThereAreSome() throws MalformedException {
        Bytes without = SettingsFormat.encode(
                after(CLOSED, new End(0, 1, true)).settings().value());
        byte[] with = SettingsFormat.encode(CLOSED.settings().value()).array();

        assertThat(RegisterFormat.decodeState(RegisterFormat.encode(CLOSED))).isEqualTo(CLOSED);
        assertThat(with).startsWith(without.array());
        for (int length = without.length() + 1; length < with.length; length++) {
            Bytes cut = Bytes.wrap(Arrays.copyOf(with, length));
            assertThatIllegalArgumentException().isThrownBy(() -> SettingsFormat.decode(cut));
        }
    }
}
