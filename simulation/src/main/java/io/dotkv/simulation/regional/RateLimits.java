package io.dotkv.simulation.regional;

import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempt;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Rate limiters that send {@code INCR}, and {@code PEXPIRE} after a 1. In the end no key is without an expiry, unless
 * a fault has hidden that 1 from its client, or the key from its {@code PEXPIRE}. Redis has the same weakness.
 */
public final class RateLimits implements RegionalProgram {
    private static final int USERS = 100;
    private static final int CALLS_OF_USER = 10;

    private final Attempts attempts;

    /** For each limiter, the keys whose expiry it has still to set. */
    private final List<Queue<String>> limiters = new ArrayList<>();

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

    /** A limiter sends both commands to one region, so the roaming clients only look. */
    @Override
    public Pipeline next(RandomSource random) {
        return new Pipeline(0, List.of("GET " + anyKey(random)), _ -> {});
    }

    private String anyKey(RandomSource random) {
        return "limit" + Math.max(0, calls / CALLS_OF_USER - random.nextInt(3)) % USERS;
    }

    @Override
    public Function<RandomSource, Pipeline> newResident() {
        Queue<String> begun = new ArrayDeque<>();
        limiters.add(begun);
        return random -> begun.isEmpty() ? count(begun, random) : expire(begun, random);
    }

    private Pipeline count(Queue<String> begun, RandomSource random) {
        calls++;
        String key = anyKey(random);
        used.add(key);
        return new Pipeline(0, List.of("INCR " + key), answer -> {
            if (answer.isDone() && answer.words().equals(List.of("1"))) {
                begun.add(key);
            } else if (answer.ending() == PipelineAnswer.Ending.UNKNOWN) {
                doubted.add(key);
            }
        });
    }

    private Pipeline expire(Queue<String> begun, RandomSource random) {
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
    public boolean isWoundUp() {
        return limiters.stream().allMatch(Queue::isEmpty);
    }

    @Override
    public Pipeline windUp(RandomSource random) {
        return expire(
                limiters.stream().filter(begun -> !begun.isEmpty()).findFirst().orElseThrow(), random);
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
            List<List<Attempt>> commands = attempts.of(Key.of(key));
            if (doubted.contains(key) || commands.stream().anyMatch(tries -> tries.size() > 1)) {
                attempts.excuses().use(Excuse.LOST_REPLY, key);
            } else if (isLastExpiryMisordered(
                    commands.stream().map(List::getFirst).toList())) {
                attempts.excuses().use(Excuse.WRONG_CLOCK, key);
            } else {
                return Optional.of(key + " has no expiry");
            }
        }
        return Optional.empty();
    }

    /** Whether the clocks have put an increment behind the last {@code PEXPIRE}, which ran after it. */
    private static boolean isLastExpiryMisordered(List<Attempt> commands) {
        return commands.reversed().stream()
                .filter(command -> !command.arguments().isEmpty())
                .limit(1)
                .anyMatch(expiry -> commands.stream()
                        .anyMatch(
                                increment -> increment.arguments().isEmpty() && increment.isTakenForLaterThan(expiry)));
    }
}
