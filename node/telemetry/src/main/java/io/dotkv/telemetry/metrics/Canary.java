package io.dotkv.telemetry.metrics;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.storage.api.Mutation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the guarantees on a running cluster. Once a second it takes the next of ten keys, reads it, changes it and
 * reads it again, all at the default level. A key is put, replaced, given a sibling and deleted. Then a new key takes
 * its place.
 *
 * <p>Nobody else writes these keys, and a key is given up when a write is not acknowledged. So each read has exactly
 * one correct answer. The values expire, which removes those of keys that were given up.
 *
 * <p>Runs on the scheduler, one request at a time.
 */
public final class Canary {
    private static final Logger LOG = LoggerFactory.getLogger(Canary.class);
    private static final int KEYS = 10;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long EXPIRY_MILLIS = TimeUnit.HOURS.toMillis(2);

    private final Replication replication;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RandomSource random;
    private final Listener listener;
    private final Deque<Subject> subjects = new ArrayDeque<>();

    /** How a check ended. A request that fails breaks no guarantee. */
    public enum Verdict {
        OK,
        UNAVAILABLE,
        VIOLATED
    }

    /** What was wrong with a read. */
    public enum Violation {
        /** An acknowledged value is missing. */
        LOST,
        /** A value that was replaced or deleted is there. */
        RESURRECTED,
        /** A value that was never written is there. */
        CORRUPT
    }

    /** Who is told the results. */
    public record Listener(Consumer<Verdict> checked, Consumer<Violation> violated) {}

    private enum Change {
        PUT,
        REPLACE,
        SIBLING,
        DELETE
    }

    /** A key, and what it must hold. */
    private final class Subject {
        private final String name = "canary/" + Long.toHexString(random.nextLong());
        private final Key key = new Key(Key.RESERVED.concat(Bytes.utf8(name)));
        private final long expiresMillis = clock.wallMillis() + EXPIRY_MILLIS;
        private final Deque<Change> changes = new ArrayDeque<>(List.of(Change.values()));
        private final Set<String> written = new TreeSet<>();
        private final Set<String> expected = new TreeSet<>();
        private Optional<ContextToken> context = Optional.empty();

        Optional<Violation> violationBy(List<String> found) {
            if (!written.containsAll(found)) {
                return Optional.of(Violation.CORRUPT);
            }
            if (!found.containsAll(expected)) {
                return Optional.of(Violation.LOST);
            }
            return expected.containsAll(found) ? Optional.empty() : Optional.of(Violation.RESURRECTED);
        }
    }

    public Canary(Replication replication, Clock clock, Scheduler scheduler, RandomSource random, Listener listener) {
        this.replication = replication;
        this.clock = clock;
        this.scheduler = scheduler;
        this.random = random;
        this.listener = listener;
    }

    /** Checks for as long as the scheduler runs. */
    public void start() {
        scheduler.schedule(this::check, PAUSE_NANOS);
    }

    private void check() {
        Subject subject = subjects.size() < KEYS ? new Subject() : subjects.removeFirst();
        verify(subject, seen -> {
            if (subject.changes.isEmpty()) {
                end(Verdict.OK);
            } else {
                change(subject, seen);
            }
        });
    }

    private void change(Subject subject, ContextToken seen) {
        Change change = subject.changes.removeFirst();
        // A sibling is written with the context of the write before it, so the two are concurrent.
        if (change == Change.REPLACE || change == Change.DELETE) {
            subject.context = Optional.of(seen);
            subject.expected.clear();
        }
        String id = subject.name + "/" + change;
        Optional<String> value = change == Change.DELETE ? Optional.empty() : Optional.of(id);
        value.ifPresent(subject.written::add);
        value.ifPresent(subject.expected::add);
        Mutation<ContextToken> mutation = new Mutation.Replace<>(
                value.map(Bytes::utf8),
                subject.context,
                value.isPresent() ? subject.expiresMillis : 0,
                Mutation.Expected.ANYTHING);
        after(
                replication.write(new Operation.Write(subject.key, mutation, Consistency.DEFAULT, id, deadlineNanos())),
                result -> {
                    if (result instanceof Result.Done) {
                        verify(subject, _ -> {
                            subjects.add(subject);
                            end(Verdict.OK);
                        });
                    } else {
                        end(Verdict.UNAVAILABLE);
                    }
                });
    }

    /** Reads a key, and continues if the answer is correct. Otherwise the check ends. */
    private void verify(Subject subject, Consumer<ContextToken> next) {
        after(replication.read(new Operation.Read(subject.key, Consistency.DEFAULT, deadlineNanos())), result -> {
            if (clock.wallMillis() > subject.expiresMillis - EXPIRY_MILLIS / 2) {
                // After a long outage the values may have expired, by this clock or by those of other nodes.
                end(Verdict.UNAVAILABLE);
            } else if (result instanceof Result.Done<PlainValues>(PlainValues answer)) {
                judge(subject, answer, next);
            } else {
                subjects.add(subject);
                end(Verdict.UNAVAILABLE);
            }
        });
    }

    private void judge(Subject subject, PlainValues answer, Consumer<ContextToken> next) {
        List<String> found = answer.values().stream()
                .map(leaf -> new String(leaf.payload().array(), StandardCharsets.UTF_8))
                .toList();
        Optional<Violation> violation = subject.violationBy(found);
        if (violation.isEmpty()) {
            next.accept(answer.context());
            return;
        }
        LOG.error(
                "The canary found a violation ({}): the key {} must hold {}, and nodes {} answered {}.",
                violation.get(),
                subject.name,
                subject.expected,
                answer.answeredBy(),
                found);
        listener.violated().accept(violation.get());
        end(Verdict.VIOLATED);
    }

    private <T> void after(CompletionStage<T> request, Consumer<T> next) {
        var _ = request.whenComplete((result, failure) -> scheduler.execute(() -> {
            if (failure == null) {
                next.accept(result);
            } else {
                LOG.warn("A check of the canary failed.", failure);
                end(Verdict.UNAVAILABLE);
            }
        }));
    }

    private long deadlineNanos() {
        return clock.monotonicNanos() + TIMEOUT_NANOS;
    }

    private void end(Verdict verdict) {
        listener.checked().accept(verdict);
        start();
    }
}
