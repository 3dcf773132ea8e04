package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.storage.api.Isolation;
import io.dotkv.storage.collection.CollectionSweep;
import io.dotkv.storage.expiry.ExpirySweep;
import io.dotkv.storage.expiry.Passed;
import io.dotkv.storage.replica.store.ExpiryIndex;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lag of a sweep is the time for which it has been late, whatever times the marks of its rows have. */
class ExpiryLagTest {
    private static final long LONG_AGO = 20_000;

    private final CommandedReplicas replicas = new CommandedReplicas(new SeededRandom(1));
    private final Host host = replicas.hosts.getFirst();
    private final ExpirySweep sweep = host.peer.replica.expiry();

    @ParameterizedTest
    @ValueSource(longs = {ExpiryIndex.RESTATE, CollectionSweep.AT_ONCE})
    void aMarkThatStandsForAtOnceIsNotLateAtTheFirstSweep(long markMillis) {
        mark(markMillis);

        assertThat(lagAfterSweep()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {ExpiryIndex.RESTATE, CollectionSweep.AT_ONCE, LONG_AGO})
    void aMarkThatIsMadeForAPastTimeIsNotLateInAnEmptyIndex(long markMillis) {
        assertThat(lagAfterSweep()).isZero();
        mark(markMillis);

        assertThat(lagAfterSweep()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {ExpiryIndex.RESTATE, CollectionSweep.AT_ONCE, LONG_AGO})
    void aMarkThatIsMadeForAPastTimeIsLateSinceTheSweepBeforeAtMost(long markMillis) {
        mark(replicas.wallMillis + 60_000);
        assertThat(lagAfterSweep()).isZero();
        mark(markMillis);
        replicas.wallMillis += 1_000;

        assertThat(lagAfterSweep()).isEqualTo(1_000);
    }

    @Test
    void aMarkThatAnEarlierProcessHasLeftIsLateSinceItsTime() {
        mark(replicas.wallMillis - 60_000);

        assertThat(lagAfterSweep()).isEqualTo(60_000);
    }

    private void mark(long millis) {
        sweep.index().move(CommandedReplicas.KEY, 0, millis);
        host.write();
    }

    private long lagAfterSweep() {
        long now = replicas.wallMillis;
        sweep.sweep(host.peer.actor(), now, new Passed(now, now, Isolation.NONE), 10, _ -> Assertions.fail());
        return sweep.lagMillis(now);
    }
}
