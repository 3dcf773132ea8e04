package io.dotkv.simulation.regional;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Rate limiters that send {@code INCR}, and {@code PEXPIRE} after a 1. In the end no key is without an expiry, unless
 * a fault has hidden that 1 from its client, or the key from its {@code PEXPIRE}. Redis has the same weakness.
 */
public final class RateLimits implements RegionalProgram {
    private static final int USERS = 100;
    private static final int CALLS_OF_USER = 10;

    private final Attempts attempts;
    private final Queue<String> begun = new ArrayDeque<>();
    private final SortedSet<String> used = new TreeSet<>();
    private final SortedSet<String> doubted = new TreeSet<>();
    private final SortedSet<String> endless = new TreeSet<>();
    private int calls;

    public RateLimits(Attempts attempts) {
        this.attempts = attempts;
    }

    @Override
    public String invariant() {
        return "RateLimitsEnd";
    }

    @Override
    public String promise() {
        return "An increment has no say in the expiry of its key.";
    }

    @Override
    public List<String> keys() {
        return IntStream.range(0, USERS).mapToObj(user -> "limit" + user).toList();
    }

    @Override
    public Pipeline next(RandomSource random) {
        if (!begun.isEmpty()) {
            return windUp(random);
        }
        String key = "limit" + Math.max(0, ++calls / CALLS_OF_USER - random.nextInt(3)) % USERS;
        used.add(key);
        return new Pipeline(0, List.of("INCR " + key), answer -> {
            if (answer.isDone() && answer.words().equals(List.of("1"))) {
                begun.add(key);
            } else if (answer.ending() == PipelineAnswer.Ending.UNKNOWN) {
                doubted.add(key);
            }
        });
    }

    @Override
    public boolean isWoundUp() {
        return begun.isEmpty();
    }

    @Override
    public Pipeline windUp(RandomSource random) {
        String key = begun.remove();
        return new Pipeline(0, List.of("PEXPIRE " + key + " " + (100 << random.nextInt(8))), answer -> {
            if (!answer.isDone()) {
                begun.add(key);
            } else if (answer.words().equals(List.of("0"))) {
                doubted.add(key);
            }
        });
    }

    @Override
    public List<Pipeline> lastReads() {
        return used.stream()
                .map(key -> new Pipeline(0, List.of("PTTL " + key), answer -> {
                    if (answer.words().equals(List.of("-1"))) {
                        endless.add(key);
                    }
                }))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        for (String key : endless) {
            if (!doubted.contains(key) && attempts.of(Key.of(key)).stream().allMatch(write -> write.size() == 1)) {
                return Optional.of(key + " has no expiry");
            }
            attempts.excuses().use(Excuse.LOST_REPLY, key);
        }
        return Optional.empty();
    }
}
