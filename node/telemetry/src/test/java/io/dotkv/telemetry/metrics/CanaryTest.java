package io.dotkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.storage.api.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class CanaryTest {
    private static final Failure LATE = new Failure(Failure.Reason.DEADLINE, "late");

    private final SimulatedTime time = new SimulatedTime(1);
    private final List<Canary.Verdict> verdicts = new ArrayList<>();
    private final List<Canary.Violation> violations = new ArrayList<>();
    private final Map<Key, List<Leaf>> rows = new TreeMap<>();
    private Fault fault = Fault.NONE;

    enum Fault {
        NONE,
        DROPS_WRITES,
        LAST_WRITE_WINS,
        IGNORES_DELETES,
        ALTERS_VALUES,
        TIMES_OUT,
        THROWS,
        DOWN
    }

    /** One replica, whose context is the number of its writes. */
    private final class FaultyStore implements Replication {
        private final Random random = new Random(1);
        private long writes;

        @Override
        public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
            var change = (Mutation.Replace<ContextToken>) write.mutation();
            boolean fails = fails();
            boolean isDropped = fault == Fault.DROPS_WRITES
                    || (fault == Fault.IGNORES_DELETES && change.payload().isEmpty())
                    || (fails && random.nextBoolean());
            if (!isDropped) {
                long seen = change.context()
                        .map(token -> Long.parseLong(token.text()))
                        .orElse(writes);
                List<Leaf> row = rows.computeIfAbsent(write.key(), _ -> new ArrayList<>());
                row.removeIf(
                        leaf -> fault == Fault.LAST_WRITE_WINS || leaf.dot().counter() <= seen);
                Dot dot = new Dot(new Actor(1, 1), ++writes);
                change.payload()
                        .map(value -> fault == Fault.ALTERS_VALUES ? value.concat(value) : value)
                        .ifPresent(value ->
                                row.add(new Leaf(dot, Bytes.EMPTY, new HybridTime(1), value, change.expiresMillis())));
            }
            return CompletableFuture.completedFuture(
                    fails
                            ? new Result.Unknown<>(LATE)
                            : new Result.Done<>(
                                    new AppliedWrite(ContextToken.NONE, 0, List.of(), Optional.empty(), List.of())));
        }

        @Override
        public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
            if (fault == Fault.THROWS) {
                return CompletableFuture.failedFuture(new IllegalStateException("planted"));
            }
            List<Leaf> live = rows.getOrDefault(read.key(), List.of()).stream()
                    .filter(leaf -> !leaf.isExpiredAt(time.wallMillis()))
                    .toList();
            return CompletableFuture.completedFuture(
                    fails()
                            ? new Result.NotApplied<>(LATE)
                            : new Result.Done<>(new PlainValues(
                                    live, List.of(), new ContextToken(Long.toString(writes)), List.of(), List.of())));
        }

        private boolean fails() {
            return fault == Fault.DOWN || (fault == Fault.TIMES_OUT && random.nextInt(5) == 0);
        }

        @Override
        public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletionStage<Result<ScrubReport>> scrub(ScrubJob job, ScrubListener listener) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeAll
    static void omitTheExpectedErrorsFromTheLog() {
        ((Logger) LoggerFactory.getLogger(Canary.class)).setLevel(Level.OFF);
    }

    @BeforeEach
    void start() {
        new Canary(
                        new FaultyStore(),
                        time,
                        time,
                        new SeededRandom(1),
                        new Canary.Listener(verdicts::add, violations::add))
                .start();
    }

    private void run(Fault with, int seconds) {
        fault = with;
        time.runFor(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void aCorrectStorePassesAndKeepsAtMostTenKeys() {
        run(Fault.NONE, 620);

        assertThat(verdicts).hasSizeGreaterThan(600).containsOnly(Canary.Verdict.OK);
        assertThat(rows.keySet()).hasSizeGreaterThan(100).allMatch(Key::isReserved);
        assertThat(rows.values()).filteredOn(row -> !row.isEmpty()).hasSizeBetween(1, 10);
    }

    @ParameterizedTest
    @CsvSource({"DROPS_WRITES, LOST", "LAST_WRITE_WINS, LOST", "IGNORES_DELETES, RESURRECTED", "ALTERS_VALUES, CORRUPT"
    })
    void aPlantedFaultIsFound(Fault planted, Canary.Violation kind) {
        run(planted, 45);

        assertThat(violations).containsOnly(kind);
    }

    @Test
    void dataThatIsLostDuringAnOutageIsFoundAfterIt() {
        run(Fault.NONE, 15);
        run(Fault.DOWN, 60);
        rows.clear();
        run(Fault.NONE, 60);

        assertThat(violations).hasSize(10).containsOnly(Canary.Violation.LOST);
    }

    @ParameterizedTest
    @CsvSource({"TIMES_OUT", "THROWS", "DOWN"})
    void unknownOutcomesAndOutagesBeyondTheExpiryAreNoViolations(Fault failure) {
        run(Fault.NONE, 15);
        run(failure, 8_000);
        run(Fault.NONE, 60);

        assertThat(verdicts)
                .containsOnly(Canary.Verdict.OK, Canary.Verdict.UNAVAILABLE)
                .endsWith(Canary.Verdict.OK);
    }
}
