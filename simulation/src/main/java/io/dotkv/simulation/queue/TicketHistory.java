package io.dotkv.simulation.queue;

import com.google.common.collect.Ordering;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.history.History;
import io.dotkv.simulation.queue.JobScripts.Script;
import io.dotkv.simulation.redis.CommandHistory;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Commands whose acknowledged results must never conflict, whatever the faults are. Clients draw numbers by {@code
 * INCR}, and by a script that stores a job under its number, as BullMQ does. They race for locks that are never
 * released, by {@code SET NX} and by a script, and pop elements that are pushed once.
 */
public final class TicketHistory implements CommandHistory {

    private static final JobQueue KEYS = new JobQueue("tickets:");

    private final History history;

    /** What has been given to some client. */
    private final Set<String> given = new TreeSet<>();

    /** The highest acknowledged number of each counter. */
    private final Map<String, Long> highest = new TreeMap<>();

    private int calls;
    private int lock;
    private @Nullable String violation;

    public TicketHistory(History history) {
        this.history = history;
        KEYS.sharedKeys().forEach(this::commanded);
    }

    @Override
    public Pipeline next(RandomSource random) {
        String name = "c" + ++calls;
        String counter = commanded(KEYS.prefix() + "counter");
        String ids = commanded(KEYS.lastId());
        commanded(KEYS.hashOf(Integer.toString(calls)));
        String lockKey = commanded(KEYS.lockOf(Integer.toString(lock)));
        return switch (random.nextInt(10)) {
            case 0, 1 -> draw(counter, List.of("INCR " + counter));
            case 2 -> draw(ids, adding(name, 1));
            case 3 -> draw(ids, adding(name, 3));
            case 4 -> read(counter);
            case 5 -> read(ids);
            case 6 -> race("SET " + lockKey + " " + name + " NX");
            case 7 -> race(Script.LOCK.line(KEYS, lock));
            case 8 ->
                new Pipeline(0, List.of("MULTI", "RPUSH " + KEYS.active() + " " + name, "UNWATCH", "EXEC"), _ -> {});
            default ->
                answered("LPOP " + KEYS.active(), words -> {
                    if (!words.contains(PipelineAnswer.NIL)) {
                        give("the element " + words.getFirst());
                    }
                });
        };
    }

    private String commanded(String key) {
        history.commanded(Key.of(key));
        return key;
    }

    /** A pipeline of scripts. Each counts as a call, so that the key of each job is known. */
    private List<String> adding(String name, int jobs) {
        for (int job = 1; job < jobs; job++) {
            commanded(KEYS.hashOf(Integer.toString(++calls)));
        }
        return Collections.nCopies(jobs, Script.ADD.line(KEYS, name));
    }

    private Pipeline draw(String counter, List<String> lines) {
        return new Pipeline(0, lines, answer -> {
            if (answer.isDone()) {
                List<Long> numbers = answer.words().stream().map(Long::valueOf).toList();
                require(Ordering.natural().isOrdered(numbers), "a pipeline has drawn " + numbers);
                numbers.forEach(number -> give("the number " + number + " of " + counter));
                highest.merge(counter, numbers.getLast(), Math::max);
            }
        });
    }

    private Pipeline read(String counter) {
        long least = highest.getOrDefault(counter, 0L);
        return answered("GET " + counter, words -> {
            long value = words.contains(PipelineAnswer.NIL) ? 0 : Long.parseLong(words.getFirst());
            require(value >= least, counter + " was read as " + value + " after " + least + " had been drawn");
        });
    }

    /** The clients turn to the next lock when one has lost, so each lock is tried at least twice. */
    private Pipeline race(String line) {
        int tried = lock;
        return answered(line, words -> {
            if (words.isEmpty()) {
                give("the lock " + tried);
            } else {
                lock = Math.max(lock, tried + 1);
            }
        });
    }

    private static Pipeline answered(String line, Consumer<List<String>> taker) {
        return new Pipeline(0, List.of(line), answer -> {
            if (answer.isDone()) {
                taker.accept(answer.words());
            }
        });
    }

    private void give(String what) {
        require(given.add(what), what + " was given to two clients");
    }

    private void require(boolean holds, String otherwise) {
        violation = holds || violation != null ? violation : otherwise;
    }

    @Override
    public List<Pipeline> lastReads() {
        return highest.keySet().stream().map(this::read).toList();
    }

    @Override
    public Optional<String> violation() {
        return Optional.ofNullable(violation);
    }
}
