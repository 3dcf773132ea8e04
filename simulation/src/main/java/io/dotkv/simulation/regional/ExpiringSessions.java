package io.dotkv.simulation.regional;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.simulation.redis.Pipeline;
import io.dotkv.simulation.redis.PipelineAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Small hashes, large hashes and strings, which clients write and give a life of two or four days. In the end three
 * days pass. A key is then whole if its time to live was longer, and gone otherwise.
 */
public final class ExpiringSessions implements RegionalProgram {
    private static final int SESSIONS = 60;
    private static final int CALLS_OF_SESSION = 8;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long PASSING_MILLIS = 3 * DAY_MILLIS;

    /** The sweeps get up to so many pauses of the last client. */
    private static final int MOST_PAUSES = 80;

    private final LongConsumer passTime;
    private final List<Session> sessions =
            IntStream.range(0, SESSIONS).mapToObj(Session::new).toList();
    private int calls;
    private int asked;
    private int pausesLeft = -1;

    private static final class Session {
        final String key;
        final boolean isString;
        final SortedSet<String> fields = new TreeSet<>();
        boolean growsLarge;
        boolean isUsed;
        boolean hasLife;
        long lifeMillis;
        List<String> before = List.of();
        List<String> after = List.of();

        Session(int number) {
            this.key = "session" + number;
            this.isString = number % 3 == 2;
            this.growsLarge = number % 3 == 1;
        }

        String reading() {
            return (isString ? "MGET " : "HKEYS ") + key;
        }
    }

    /** @param passTime sets the clocks of all nodes forward by so many milliseconds */
    public ExpiringSessions(LongConsumer passTime) {
        this.passTime = passTime;
    }

    @Override
    public String invariant() {
        return "KeysEndAsAWhole";
    }

    @Override
    public String promise() {
        return "A key ends as a whole, at the time that TTL has shown.";
    }

    @Override
    public List<String> keys() {
        return sessions.stream().map(session -> session.key).toList();
    }

    @Override
    public Pipeline next(RandomSource random) {
        Session session = sessions.get(Math.max(0, ++calls / CALLS_OF_SESSION - random.nextInt(2)) % SESSIONS);
        session.isUsed = true;
        long lifeMillis = (2 + 2L * random.nextInt(2)) * DAY_MILLIS;
        String field = "f" + calls;
        if (random.nextInt(3) == 0) {
            return new Pipeline(
                    0,
                    List.of("PEXPIRE " + session.key + " " + lifeMillis),
                    answer ->
                            session.hasLife |= answer.isDone() && answer.words().equals(List.of("1")));
        } else if (session.isString) {
            return new Pipeline(0, List.of("SET " + session.key + " " + field + " PX " + lifeMillis), _ -> {});
        }
        boolean isLarge = session.growsLarge && random.nextInt(3) == 0;
        session.growsLarge &= !isLarge;
        return new Pipeline(
                0, List.of("HSET " + session.key + " " + field + " " + "v".repeat(isLarge ? 17_000 : 1)), answer -> {
                    if (answer.isDone()) {
                        session.fields.add(field);
                    }
                });
    }

    private List<Session> used() {
        return sessions.stream().filter(session -> session.isUsed).toList();
    }

    @Override
    public boolean isWoundUp() {
        return pausesLeft == 0;
    }

    @Override
    public Pipeline windUp(RandomSource random) {
        if (asked < used().size()) {
            Session session = used().get(asked);
            return new Pipeline(0, List.of("PTTL " + session.key, session.reading()), answer -> {
                if (answer.isDone()) {
                    session.lifeMillis = Long.parseLong(answer.words().getFirst());
                    session.before =
                            sorted(answer.words().subList(1, answer.words().size()));
                    asked++;
                }
            });
        } else if (pausesLeft < 0) {
            passTime.accept(PASSING_MILLIS);
            pausesLeft = 1 + random.nextInt(MOST_PAUSES);
        }
        pausesLeft--;
        return new Pipeline(0, List.of("EXISTS " + sessions.getFirst().key), _ -> {});
    }

    private static List<String> sorted(List<String> words) {
        List<String> present = new ArrayList<>(new TreeSet<>(words));
        present.remove(PipelineAnswer.NIL);
        return present;
    }

    @Override
    public List<Pipeline> lastReads() {
        return used().stream()
                .map(session ->
                        new Pipeline(0, List.of(session.reading()), answer -> session.after = sorted(answer.words())))
                .toList();
    }

    @Override
    public Optional<String> violation() {
        for (Session session : used()) {
            boolean lives = session.lifeMillis == -1 || session.lifeMillis > PASSING_MILLIS;
            if (!session.before.containsAll(session.fields) || (session.hasLife && session.lifeMillis == -1)) {
                return Optional.of(session.key + " had " + session.before + " of " + session.fields
                        + ", and the time to live " + session.lifeMillis);
            } else if (!session.after.equals(lives ? session.before : List.of())) {
                return Optional.of(session.key + " had " + session.before + " for " + session.lifeMillis
                        + " ms, and has " + session.after + " after three days");
            }
        }
        return Optional.empty();
    }
}
