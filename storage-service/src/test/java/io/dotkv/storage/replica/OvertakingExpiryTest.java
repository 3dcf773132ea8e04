package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The expiry of a large hash reaches a region before earlier events do. */
class OvertakingExpiryTest {
    private static final String LARGE = "v".repeat(20_000);
    private static final String EXPIRE = "pexpireat 2000000";

    private final TwoRegions regions = new TwoRegions();
    private final Peer eu = regions.eu;
    private final Peer us = regions.us;

    private void missAnotherKey() {
        regions.key = Key.of("other");
        regions.run(us, "incr");
        regions.key = CommandedReplicas.KEY;
    }

    private void assertExpiryAfterWrites(String expiry) {
        assertThat(regions.run(eu, "pttl")).containsExactly("-2");
        regions.run(eu, "hset b v", "hset c v");
        regions.rest();
        assertThat(regions.agreed("pexpiretime")).containsExactly(expiry);
    }

    @Test
    void anExpiryThatOvertakesTheElementsStays() {
        regions.run(us, "hset a " + LARGE);
        regions.send(us, EXPIRE);
        assertExpiryAfterWrites("2000000");
    }

    @Test
    void anExpiryThatComesWithTheElementsStays() {
        regions.run(us, "hset a " + LARGE, EXPIRE);
        assertExpiryAfterWrites("2000000");
    }

    @Test
    void aHashWhoseSeenFieldsHaveExpiredBeginsAnew() {
        regions.send(us, "hset a " + LARGE);
        regions.send(us, "hpexpire 100 FIELDS 1 a");
        missAnotherKey();
        regions.send(us, EXPIRE);
        regions.wallMillis += 1_000;
        assertExpiryAfterWrites("-1");
    }

    @Test
    void aFieldThatHadExpiredBeforeTheExpiryWasSetChangesNothing() {
        regions.send(us, "hsetex px 100 FIELDS 1 z v");
        regions.run(us, "hset a " + LARGE);
        regions.wallMillis += 1_000;
        regions.send(us, EXPIRE);
        assertExpiryAfterWrites("2000000");
    }

    @Test
    void anExpiryStaysIfALaterRemovalHasOvertakenTheElementsToo() {
        regions.run(us, "hset a " + LARGE + " z v");
        regions.send(us, EXPIRE);
        regions.send(us, "hdel z");
        assertExpiryAfterWrites("2000000");
    }

    @Test
    void elementsThatArriveAfterTheirKeyHasEndedStayAway() {
        regions.run(us, "hset a " + LARGE);
        regions.send(us, "pexpire 100");
        regions.wallMillis += 1_000;
        assertExpiryAfterWrites("-1");
        assertThat(regions.agreed("hkeys")).containsExactlyInAnyOrder("b", "c");
    }

    @ParameterizedTest
    @CsvSource({"sadd, scard", "rpush, llen", "zadd 1, zcard", "xadd * f, xlen"})
    void otherCollectionsKeepTheExpiryAndEndWithIt(String add, String size) {
        regions.run(us, add + " " + LARGE);
        regions.send(us, EXPIRE);
        regions.run(eu, add + " b" + LARGE);
        regions.rest();

        assertThat(regions.agreed(size)).containsExactly("2");
        assertThat(regions.agreed("pexpiretime")).containsExactly("2000000");
        regions.wallMillis = 2_000_000;
        regions.assertNothingIsLeft();
    }

    @Test
    void aHashThatBothRegionsHaveEmptiedBeginsAnew() {
        regions.send(us, "hset a " + LARGE + " z v");
        regions.send(us, EXPIRE);
        missAnotherKey();
        regions.run(eu, "hdel z");
        regions.send(us, "hdel a");
        assertExpiryAfterWrites("-1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiryBesideADeleteCountsWhetherItOvertakesOrComesLate(boolean overtakes) {
        regions.send(us, "hset a " + LARGE);
        missAnotherKey();
        regions.run(eu, "del");
        expire(overtakes);
        assertExpiryAfterWrites("2000000");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExpiryOfUnseenExpiredFieldsCountsWhetherItOvertakesOrComesLate(boolean overtakes) {
        regions.run(us, "hset a " + LARGE, "hpexpire 100 FIELDS 1 a");
        expire(overtakes);
        regions.wallMillis += 1_000;
        assertExpiryAfterWrites("2000000");
    }

    private void expire(boolean overtakes) {
        if (overtakes) {
            regions.send(us, EXPIRE);
        } else {
            regions.run(us, EXPIRE);
        }
    }

    @Test
    void aHashThatWasDeletedThereBeginsAnew() {
        regions.run(us, "hset a " + LARGE);
        regions.send(us, EXPIRE);
        regions.run(us, "del");
        regions.run(eu, "hset b v");
        regions.rest();
        assertThat(regions.agreed("pexpiretime")).containsExactly("-1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondWriteKeepsTheExpiryThatItSeesWhetherThatOvertookOrCameLate(boolean overtakes) {
        regions.run(us, "hset a " + LARGE);
        expire(overtakes);
        regions.run(eu, "hset b " + LARGE);
        if (!overtakes) {
            regions.meet();
        }
        regions.run(us, "del");
        regions.run(eu, "hset c v");
        regions.rest();
        assertThat(regions.agreed("pexpiretime")).containsExactly("2000000");
    }
}
