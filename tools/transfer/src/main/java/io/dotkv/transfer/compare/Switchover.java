package io.dotkv.transfer.compare;

import com.google.common.base.Stopwatch;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.compare.KeyspaceComparison.Repair;
import io.dotkv.transfer.compare.KeyspaceComparison.Treatment;
import io.dotkv.transfer.redis.SourceException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Compares all keys while the writers run, stops the writers, and then compares only what can have changed. So the
 * pause does not grow with the number of keys.
 *
 * <p>A key is known to be equal if it was found equal, and neither server has told of a change since that comparison
 * began. Each <em>round</em> compares all other keys. Redis does not tell of changes of consumer groups, so the streams
 * that have groups are compared again after the pause. One thread.
 */
final class Switchover {

    /** It gives up after so many rounds in a row that have brought the target no closer. */
    private static final int IDLE_ROUNDS = 8;

    /** If a round takes longer, the pause would be long too, and even a small gain is worth another round. */
    private static final Duration SHORT_ROUND = Duration.ofMillis(500);

    private static final Duration STOPPING = Duration.ofMinutes(10);

    /** The time for the last writes to arrive, and to be told of. */
    private static final long SETTLE_MILLIS = 250;

    private final KeyspaceComparison comparison;
    private final ChangeTracking changes;
    private final KeySet changed;
    private final CompareTally tally;
    private final KeySet differing = new KeySet();
    private final List<DatabasePair> databases = new ArrayList<>();

    /** @param changed the set that {@code changes} fills */
    Switchover(KeyspaceComparison comparison, ChangeTracking changes, KeySet changed, CompareTally tally) {
        this.comparison = comparison;
        this.changes = changes;
        this.changed = changed;
        this.tally = tally;
    }

    /** @param mostBehind the pause begins only when at most so many keys are left to compare */
    void run(String pause, int mostBehind, Repair repair) throws InterruptedException, IOException {
        compareNewDatabases(Repair.NONE);
        approach(mostBehind);
        tally.pausing();
        stopWriters(pause, STOPPING);
        Thread.sleep(SETTLE_MILLIS);
        comparison.streamsWithGroups().take().ifPresentOrElse(keys -> keys.forEach(changed::add), changed::addAllKeys);
        compareNewDatabases(repair);
        settle(repair);
    }

    private void compareNewDatabases(Repair repair) throws InterruptedException {
        for (DatabasePair pair : comparison.databases()) {
            if (!databases.contains(pair)) {
                databases.add(pair);
                compareAll(pair, repair);
            }
        }
    }

    /** The changes during a long scan would not fit into memory, so they are compared in between. */
    private void compareAll(DatabasePair pair, Repair repair) throws InterruptedException {
        comparison.compareAll(pair, treatment(repair), () -> {
            if (differing.hasAll()) {
                throw new SourceException(ExitCode.FINDINGS, "too many keys differ for a short pause");
            } else if (changed.isHalfFull()) {
                Optional<Set<Bytes>> keys = changed.take();
                if (keys.isPresent()) {
                    compare(keys.get(), repair);
                } else {
                    changed.addAllKeys();
                }
            }
        });
    }

    private void compare(Set<Bytes> keys, Repair repair) throws InterruptedException {
        for (DatabasePair pair : databases) {
            comparison.compare(pair, keys, treatment(repair));
        }
    }

    private Treatment treatment(Repair repair) {
        return new Treatment(repair, difference -> {
            differing.add(difference.key());
            tally.differs(difference);
        });
    }

    /** Afterwards the tally has the differences of this round alone. */
    private void round(Repair repair) throws InterruptedException {
        changes.catchUp();
        differing.take().ifPresentOrElse(keys -> keys.forEach(changed::add), changed::addAllKeys);
        Optional<Set<Bytes>> keys = changed.take();
        tally.beginRound(keys.isEmpty());
        if (keys.isPresent()) {
            compare(keys.get(), repair);
        } else {
            for (DatabasePair pair : databases) {
                compareAll(pair, repair);
            }
        }
        changes.catchUp();
    }

    /**
     * Returns when few keys are left, and further rounds would not leave much fewer. The comparison of all keys has
     * slowed the target down, so the copier may need many rounds to make up its backlog.
     */
    private void approach(int mostBehind) throws InterruptedException {
        long least = Long.MAX_VALUE;
        long behind = least;
        for (int idle = 0; idle < IDLE_ROUNDS; ) {
            Stopwatch watch = Stopwatch.createStarted();
            round(Repair.NONE);
            behind = (long) differing.size() + changed.size();
            if (behind <= mostBehind
                    && behind >= least - least / 4
                    && watch.elapsed().compareTo(SHORT_ROUND) < 0) {
                return;
            } else if (behind >= least) {
                idle++;
                Thread.sleep(idle < IDLE_ROUNDS ? SETTLE_MILLIS : 0);
            } else {
                idle = 0;
                least = behind;
            }
        }
        if (behind > mostBehind) {
            throw new SourceException(
                    ExitCode.FINDINGS,
                    "more than " + DisplayText.count(mostBehind, "key differs or changes", "keys differ or change")
                            + ", and --max-behind allows no more");
        }
    }

    /** What the command prints goes to standard error, since standard output is for the result. */
    static void stopWriters(String command, Duration patience) throws IOException, InterruptedException {
        Process stopping = new ProcessBuilder("sh", "-c", "exec >&2; " + command)
                .inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!stopping.waitFor(patience)) {
            stopping.destroy();
            throw new SourceException(
                    ExitCode.CONDITION_FAILED,
                    "the command of --pause has not ended within " + patience.toMinutes() + " minutes");
        }
        int exitCode = stopping.exitValue();
        if (exitCode != 0) {
            throw new SourceException(
                    ExitCode.CONDITION_FAILED, "the command of --pause has ended with the exit code " + exitCode);
        }
    }

    /** Ends with a round, but not the first, in which no key has differed, or when the rounds gain nothing. */
    private void settle(Repair repair) throws InterruptedException {
        // The target tells of the repaired keys, so the next round verifies them.
        round(repair == Repair.NONE ? repair : Repair.UNVERIFIED);
        long least = Long.MAX_VALUE;
        for (int idle = 0; idle < IDLE_ROUNDS; ) {
            Thread.sleep(SETTLE_MILLIS);
            long repairedBefore = tally.repaired();
            round(repair);
            long found = differing.size() + tally.repaired() - repairedBefore;
            if (found == 0) {
                return;
            }
            idle = found < least ? 0 : idle + 1;
            least = Math.min(least, found);
        }
        if (differing.size() == 0) {
            throw new SourceException(ExitCode.FINDINGS, "keys still change, so --pause has not stopped all writers");
        }
    }
}
