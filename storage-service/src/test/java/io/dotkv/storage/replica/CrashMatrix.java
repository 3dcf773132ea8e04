package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.simulated.CrashableEngine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes with each kind of loss: short runs of the model, each as often as a node writes in it,
 * and each time the process ends at another write, just before it or just after. What must hold is what always must:
 * {@link Invariants}, and {@link ModelHealing} in the end. {@code -Ddotkv.seeds=100} for a hundred times as many runs.
 */
@Tag("simulation")
public abstract class CrashMatrix {
    private static final int STEPS = 100;

    private final long runs;

    protected CrashMatrix(int runs) {
        this.runs = runs * Long.getLong("dotkv.seeds", 1);
    }

    /** An empty engine. */
    protected abstract CrashableEngine newEngine();

    /** The engines that were made until now are not used any more. */
    protected void runEnded() {}

    /** Every loss with and without periodic syncs, of one process and of two. */
    protected static Stream<Arguments> ends() {
        return Arrays.stream(CrashPoint.Loss.values())
                .flatMap(loss -> Stream.of(false, true)
                        // With a sync for each batch, all that is not synced is lost, or nothing.
                        .filter(periodic -> periodic || loss != CrashPoint.Loss.SOME_UNSYNCED)
                        .flatMap(periodic -> Stream.of(false, true).map(two -> Arguments.of(loss, periodic, two))));
    }

    @ParameterizedTest
    @MethodSource("ends")
    protected void aProcessMayEndAtAnyWrite(CrashPoint.Loss loss, boolean periodic, boolean takesAnother) {
        long points = 0;
        List<String> failed = new ArrayList<>();
        for (long seed = 1; seed <= runs; seed++) {
            CrashPoint counting = new CrashPoint(loss, periodic, 1, 0, false, takesAnother);
            run(seed, counting);
            for (int write = 1; write <= counting.seen(); write++) {
                for (boolean isDone : new boolean[] {false, true}) {
                    CrashPoint point = new CrashPoint(loss, periodic, 1, write, isDone, takesAnother);
                    try {
                        points += run(seed, point) ? 1 : 0;
                    } catch (AssertionError broken) {
                        failed.add("seed " + seed + ", " + point + ": " + broken.getMessage());
                    }
                }
            }
        }
        System.out.printf(
                "%s, %s, %s: %,d points, %d failed%n",
                loss, periodic ? "periodic" : "sync", takesAnother ? "two at once" : "one", points, failed.size());
        assertThat(failed).isEmpty();
        assertThat(points).as("runs in which the process ended as planned").isGreaterThan(runs);
    }

    /* Whether the process ended as planned: what must not be lost, since others have not caught up, is not. */
    private boolean run(long seed, CrashPoint point) {
        ReplicaModel model = new ReplicaModel(new SeededRandom(seed), Fault.NONE, point, this::newEngine);
        try {
            model.run(STEPS);
        } finally {
            runEnded();
        }
        return model.isCrashAsPlanned();
    }
}
