package io.dotkv.simulation.redis;

import io.dotkv.kernel.ports.RandomSource;
import java.util.List;
import java.util.Optional;

/** A counter that is incremented and deleted. It is never negative, although surplus increments are cancelled. */
public final class ResetCounter implements CommandHistory {
    public static final String KEY = "tally";

    private long lowest;

    @Override
    public Pipeline next(RandomSource random) {
        return random.nextInt(4) == 0
                ? new Pipeline(0, List.of("DEL " + KEY), _ -> {})
                : new Pipeline(0, List.of("INCR " + KEY), answer -> note(answer, 1));
    }

    private void note(PipelineAnswer answer, long added) {
        if (answer.isDone()) {
            answer.values().forEach(value -> lowest = Math.min(lowest, Long.parseLong(value) - added));
        }
    }

    @Override
    public List<Pipeline> lastReads() {
        return List.of(new Pipeline(0, List.of("GET " + KEY), answer -> note(answer, 0)));
    }

    @Override
    public Optional<String> violation() {
        return lowest < 0 ? Optional.of(KEY + " has been " + lowest) : Optional.empty();
    }
}
