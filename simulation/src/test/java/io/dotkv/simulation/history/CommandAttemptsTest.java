package io.dotkv.simulation.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.cluster.api.layout.Placement;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Partitioning;
import org.junit.jupiter.api.Test;

/** The check of increments excuses only the attempts that no node can give back. */
class CommandAttemptsTest {
    private static final Command INCREMENT = Command.of("incr", Key.of("k"));
    private static final CommandId ID = new CommandId(0, 1);

    private final CommandAttempts attempts = new CommandAttempts(new Partitioning(1));

    private void place(int... nodes) {
        attempts.placed(new NumberedLayout(1, nodes.length, new Placement[] {Placement.stable(1, nodes)}));
    }

    @Test
    void aSurplusAttemptIsStrandedOnceItsNodeHasLostThePartition() {
        attempts.add(4, ID, INCREMENT);
        attempts.add(5, ID, INCREMENT);
        place(4, 5, 6);
        assertThat(attempts.stranded(INCREMENT)).isZero();

        place(1, 4, 6);
        place(4, 5, 6);
        assertThat(attempts.stranded(INCREMENT)).isOne();
        assertThat(attempts.stranded(Command.of("incr", Key.of("other")))).isZero();
    }

    @Test
    void theAttemptThatCountsNeedsNoNode() {
        attempts.add(5, ID, INCREMENT);
        attempts.add(4, ID, INCREMENT);
        place(1, 5, 6);
        assertThat(attempts.stranded(INCREMENT)).isZero();
    }

    @Test
    void aMoveExcusesNoCommandThatReachedOnlyOneNode() {
        attempts.add(4, ID, INCREMENT);
        attempts.add(5, ID.plus(1), INCREMENT);
        attempts.add(5, ID.plus(1), INCREMENT);
        place(1, 2, 3);
        assertThat(attempts.stranded(INCREMENT)).isZero();
    }
}
