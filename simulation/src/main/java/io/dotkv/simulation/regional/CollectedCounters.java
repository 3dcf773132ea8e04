package io.dotkv.simulation.regional;

import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.Attempts;
import io.dotkv.simulation.history.Excuse;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Counters, fields and scores that are incremented through any node. One client collects them: it reads and deletes a
 * counter with one command. In the end, each increment must be either collected or still in its counter, exactly once.
 * The increments of a counter are the powers of four, so that a sum tells how often it contains each increment.
 */
public final class CollectedCounters implements RegionalProgram {
    private static final int COUNTERS = 40;

    /** A score, which is a double, holds the sum of this many powers of four exactly. */
    private static final int INCREMENTS = 24;

    private final Attempts attempts;
    private final List<Counter> counters =
            IntStream.range(0, COUNTERS).mapToObj(Counter::new).toList();
    private int calls;
    private boolean hasCollector;

    private static final class Counter {
        final String key;
        final int sort;
        final List<PipelineAnswer.Ending> increments = new ArrayList<>();
        final List<Long> collected = new ArrayList<>();
        long remaining;
        boolean isFilled;

        Counter(int number) {
            this.key = "views" + number;
            this.sort = number % 4;
            // The hashes of sort 3 first get a large field, so that they are stored in element rows.
            this.isFilled = sort != 3;
        }

        String adding(int index) {
            long amount = 1L << (2 * index);
            return line("INCRBY %s " + amount, "ZINCRBY %s " + amount + " n", "HINCRBY %s n " + amount);
        }

        String collecting() {
            return line("GETDEL %s", "ZPOPMIN %s", "HGETDEL %s FIELDS 1 n");
        }

        String reading() {
            return line("GET %s", "ZSCORE %s n", "HGET %s n");
        }

        private String line(String... bySort) {
            return bySort[Math.min(sort, 2)].replace("%s", key);
        }
    }

    public CollectedCounters(Attempts attempts) {
        this.attempts = attempts;
    }

    @Override
    public String invariant() {
        return "ResetsTakeWhatTheySaw";
    }

    @Override
    public String promise() {
        return "What is collected of a counter and what remains is what was added.";
    }

    @Override
    public List<String> keys() {
        return counters.stream().map(counter -> counter.key).toList();
    }

    @Override
    public Pipeline next(RandomSource random) {
        Counter counter = counters.get(Math.min(calls / INCREMENTS, COUNTERS - 1));
        if (!counter.isFilled) {
            counter.isFilled = true;
            return new Pipeline(0, List.of("HSET " + counter.key + " large " + "v".repeat(17_000)), _ -> {});
        } else if (counter.increments.size() == INCREMENTS) {
            return new Pipeline(0, List.of(counter.reading()), _ -> {});
        }
        calls++;
        int index = counter.increments.size();
        counter.increments.add(PipelineAnswer.Ending.UNKNOWN);
        return new Pipeline(
                0, List.of(counter.adding(index)), answer -> counter.increments.set(index, answer.ending()));
    }

    /**
     * Only the first client collects, and the others increment. Two collectors could get the same increments, because
     * each can read a counter before the other's delete has reached its replica.
     */
    @Override
    public Function<RandomSource, Pipeline> newResident() {
        boolean collects = !hasCollector;
        hasCollector = true;
        return collects ? this::collect : this::next;
    }

    private Pipeline collect(RandomSource random) {
        int newest = Math.min(calls / INCREMENTS, COUNTERS - 1);
        Counter counter = counters.get(Math.max(0, newest - random.nextInt(4) / 3));
        return new Pipeline(
                0, List.of(counter.collecting()), answer -> numberIn(answer).ifPresent(counter.collected::add));
    }

    private static Optional<Long> numberIn(PipelineAnswer answer) {
        return !answer.isDone()
                        || answer.words().isEmpty()
                        || answer.words().getLast().equals(PipelineAnswer.NIL)
                ? Optional.empty()
                : Optional.of(new BigDecimal(answer.words().getLast()).longValueExact());
    }

    @Override
    public List<Pipeline> lastReads() {
        return counters.stream()
                .filter(counter -> !counter.increments.isEmpty())
                .map(counter -> new Pipeline(
                        0,
                        List.of(counter.reading()),
                        answer -> counter.remaining = numberIn(answer).orElse(0L)))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        for (Counter counter : counters) {
            for (int index = 0; index < INCREMENTS; index++) {
                if (!isExplained(counter, index)) {
                    return Optional.of(counter.adding(index) + " counts " + timesIn(counter.remaining, index)
                            + " times in the end, and was collected " + timesCollected(counter, index) + " times");
                }
            }
        }
        return Optional.empty();
    }

    private boolean isExplained(Counter counter, int index) {
        PipelineAnswer.Ending ending =
                index < counter.increments.size() ? counter.increments.get(index) : PipelineAnswer.Ending.NOT_APPLIED;
        long collected = timesCollected(counter, index);
        long times = collected + timesIn(counter.remaining, index);
        if (times == (ending == PipelineAnswer.Ending.NOT_APPLIED ? 0 : 1)
                || (times == 0 && ending == PipelineAnswer.Ending.UNKNOWN)) {
            return true;
        }
        Command adding = commandOf(counter.adding(index));
        Predicate<Command> collects = command -> command.equals(commandOf(counter.collecting()));
        Key key = adding.key();
        if (times == 0) {
            return excuse(attempts.count(key, collects) > counter.collected.size(), Excuse.LOST_REPLY, adding);
        }
        List<Excuse> surplus = attempts.surplusOf(adding);
        long tries = attempts.count(key, adding::equals);
        if (times <= 1 + surplus.size()) {
            return ending != PipelineAnswer.Ending.NOT_APPLIED && excuse(true, surplus.getFirst(), adding);
        } else if (times <= tries) {
            return excuse(collected > 0, Excuse.COLLECTED_ATTEMPT, adding);
        }
        return excuse(collected > 1 && times <= tries + attempts.countBlind(key, collects), Excuse.BLIND_RESET, adding);
    }

    private boolean excuse(boolean applies, Excuse excuse, Command adding) {
        if (applies) {
            attempts.excuses().use(excuse, adding.key() + " " + adding.arguments());
        }
        return applies;
    }

    private static long timesCollected(Counter counter, int index) {
        return counter.collected.stream().mapToLong(sum -> timesIn(sum, index)).sum();
    }

    private static long timesIn(long sum, int index) {
        return (sum >> (2 * index)) & 3;
    }

    private static Command commandOf(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return Command.of(
                Verbs.named(words.getFirst().toLowerCase(Locale.ROOT)),
                Key.of(words.get(1)),
                words.stream().skip(2).map(Bytes::utf8).toArray(Bytes[]::new));
    }
}
