package io.dotkv.cluster.api.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleStepsTest {
    private static final RuleChange BEGIN = new RuleChange.Begin(2, PartitionRule.KEY, PartitionRule.SLOT);
    private static final ClusterState BEGUN = after(BEGIN, States.formedBy("a", "b", "c"));
    private static final ClusterState CLOSED = after(new RuleChange.Close(1), BEGUN);
    private static final ClusterState FINISHED = after(new RuleChange.Finish(1, 2), CLOSED);

    private static ClusterState after(RuleChange change, ClusterState state) {
        return ((StateChange.Outcome.Changed) change.apply(state)).state();
    }

    @Test
    void aRepeatedStepChangesNothing() {
        assertThat(after(BEGIN, CLOSED)).isEqualTo(CLOSED);
        assertThat(after(BEGIN, FINISHED)).isEqualTo(FINISHED);
        assertThat(after(new RuleChange.Close(1), CLOSED)).isEqualTo(CLOSED);
    }

    @Test
    void aStepOutOfTurnIsRefused() {
        assertThat(List.of(
                        new RuleChange.Finish(1, 1).apply(BEGUN),
                        new RuleChange.Finish(1, 1).apply(CLOSED),
                        new RuleChange.Close(2).apply(BEGUN),
                        new RuleChange.Abort(1, "late").apply(FINISHED),
                        new RuleChange.Begin(3, PartitionRule.KEY, PartitionRule.SLOT).apply(BEGUN)))
                .hasOnlyElementsOfType(StateChange.Outcome.Refused.class);
    }

    @Test
    void everyOpeningBeginsAGeneration() throws MalformedException {
        ClusterState aborted = after(new RuleChange.Abort(1, "why"), CLOSED);
        assertThat(List.of(aborted, FINISHED)).allMatch(state -> state.layout().version() == 1_000_000);
        for (ClusterState state : List.of(BEGUN, CLOSED, FINISHED, aborted)) {
            assertThat(RegisterFormat.decodeState(RegisterFormat.encode(state))).isEqualTo(state);
        }
    }
}
