package io.dotkv.storage.replica;

import static io.dotkv.storage.replica.CommandedReplicas.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.storage.replica.pull.BackupRows;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Patterns of Redis programs in two regions. A hash with a field of 20,000 bytes has element rows. */
class ResetsAndExpiriesTest {
    private static final Place COUNTER = new Place(List.of(), DataType.COUNTER);

    private final TwoRegions regions = new TwoRegions();
    private final Peer eu = regions.eu;
    private final Peer us = regions.us;

    private void fill(int bytes, String... more) {
        regions.run(eu, "hset filling " + "v".repeat(bytes));
        regions.run(eu, more);
        regions.meet();
    }

    @Test
    void aCollectorGetsEachIncrementOnceAndTheRowStaysSmall() {
        long collected = 0;
        for (int round = 0; round < 100; round++) {
            regions.run(us, "incrby 3");
            eu.pull(us);
            regions.run(us, "incr");
            collected += Long.parseLong(regions.run(eu, "getdel").getFirst());
            regions.meet();
            assertThat(eu.stored(KEY).leaves()).hasSize(2);
        }

        assertThat(collected + Long.parseLong(regions.run(us, "getdel").getFirst()))
                .isEqualTo(400);
        regions.assertNothingIsLeft();
    }

    @Test
    void theRecordOfAResetWaitsForTheOwnerOfTheShare() {
        regions.run(us, "incrby 5000");
        regions.meet();
        regions.run(eu, "del");
        for (int round = 0; round < 5; round++) {
            regions.wallMillis += 60_000;
            regions.sweep(eu);
        }

        regions.run(us, "incr", "incr");
        regions.meet();

        assertThat(regions.agreed("get")).containsExactly("2");
    }

    @Test
    void aResetOfACounterOfTheRpcsTakesWhatItHasSeen() throws MalformedException {
        us.update(KEY, new Step(COUNTER, new TypeChange.Increase(40)));
        regions.meet();

        eu.update(KEY, new Step(COUNTER, new TypeChange.Clear()));
        us.update(KEY, new Step(COUNTER, new TypeChange.Increase(2)));
        regions.meet();
        assertThat(Content.of(eu.row(KEY).leaves()).counter()).hasValue(2);

        eu.delete("k");
        us.update(KEY, new Step(COUNTER, new TypeChange.Increase(7)));
        regions.meet();
        assertThat(Content.of(us.row(KEY).leaves()).counter()).hasValue(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeleteOfALargeHashTakesWhatItHasSeenOfAField(boolean isSweptFirst) {
        fill(20_000);
        regions.send(us, "hincrby n 5000");
        regions.run(eu, "del");
        if (isSweptFirst) {
            regions.sweep(eu);
        }

        regions.send(us, "hincrby n 2");

        assertThat(regions.run(eu, "hgetall")).containsExactly("n", "2");
        regions.rest();
        assertThat(regions.agreed("hgetall")).containsExactly("n", "2");
    }

    @Test
    void theRecordsOfRemovedMembersDoNotPileUpInTheRowOfTheKey() {
        for (int job = 0; job < 300; job++) {
            regions.run(eu, "zadd 1 job" + job, "zrem job" + job);
        }

        assertThat(eu.stored(KEY).leaves()).hasSizeLessThan(70);
        regions.assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60_000})
    void aRateLimitEndsWithTheIncrementsThatKnewNothingOfItsExpiry(int laterMillis) {
        regions.send(eu, "incr");
        regions.run(eu, "pexpire 3000");
        regions.wallMillis += laterMillis;
        regions.run(us, "incr");
        regions.wallMillis += 60_000;

        // The expiry must not be freed before the other region has heard of it.
        eu.pull(us);
        regions.sweep(eu);
        regions.run(us, "incr");
        regions.meet();

        assertThat(regions.agreed("pttl")).containsExactly("-2");
        regions.assertNothingIsLeft();
    }

    @Test
    void anIncrementEndsWithItsKeyAlsoBesideAShareFromAClockThatIsAhead() {
        regions.run(eu, "incr", "pexpire 100");
        long euMillis = regions.wallMillis;
        regions.wallMillis += 500;
        regions.send(us, "incr");
        long usMillis = regions.wallMillis;
        regions.wallMillis = euMillis;
        regions.run(eu, "incr");

        regions.wallMillis = usMillis;
        regions.run(us, "pexpire 100");

        regions.assertNothingIsLeft();
    }

    @Test
    void anExpiryReachesTheShareThatHasReplacedTheOneThatItSaw() {
        regions.send(us, "incr");
        regions.run(eu, "pexpireat 2000000");
        regions.run(us, "incr");
        regions.meet();

        assertThat(regions.agreed("pexpiretime")).containsExactly("2000000");
    }

    @Test
    void theNextWindowOfALimitDoesNotReviveTheLastOne() {
        regions.send(eu, "incr");
        regions.send(eu, "pexpire 3000");
        regions.run(us, "incrby 100");
        regions.wallMillis += 3_000;

        regions.run(eu, "incr", "pexpire 3000");
        regions.meet();

        assertThat(regions.agreed("get")).containsExactly("1");
    }

    @Test
    void anExpiryEndsNoKeyThatWasBegunAfterIt() {
        regions.run(eu, "incr", "pexpire 1000");
        regions.wallMillis += 2_000;
        regions.run(us, "incrby 7", "append 0");

        regions.rest();

        assertThat(regions.agreed("get")).containsExactly("70");
        assertThat(regions.agreed("ttl")).containsExactly("-1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void aFieldLivesAsLongAsTheSessionThatWasExtendedElsewhere(int bytes) {
        fill(bytes, "expire 30");
        regions.run(eu, "expire 3600");
        regions.run(us, "hset cart 1");

        regions.rest();

        assertThat(regions.agreed("hlen")).containsExactly("2");
        regions.wallMillis += 3_600_000;
        assertThat(regions.agreed("exists")).containsExactly("0");
        regions.assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {"expire 3600", "persist"})
    void aKeyThatGrowsLargeGetsTheExpiryThatWasSetElsewhere(String extension) {
        fill(1, "expire 300");
        regions.run(eu, extension);
        regions.run(us, "hset cart " + "v".repeat(20_000));

        regions.rest();

        long deadline = LargeCollections.deadlineMillis(eu.stored(new ElementRows(KEY, Kind.HASH).control()));
        assertThat(regions.agreed("pexpiretime")).containsExactly(Long.toString(deadline == 0 ? -1 : deadline));
        regions.wallMillis += 300_000;
        regions.rest();
        assertThat(regions.agreed("hlen")).containsExactly("2");
    }

    @Test
    void aKeyThatGrowsLargeEndsAtTheExpiryThatWasSetElsewhere() {
        fill(1);
        regions.run(eu, "expire 5");
        regions.run(us, "hset cart " + "v".repeat(20_000));
        regions.wallMillis += 60_000;
        regions.meet();

        assertThat(regions.agreed("exists")).containsExactly("0");
        regions.assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void whatIsAddedAfterAnUnknownExpiryStays(int bytes) {
        fill(bytes, "hset old 1");
        regions.run(eu, "expire 5");
        regions.run(us, "hset early 1");
        regions.wallMillis += 3_600_000;
        regions.run(us, "hset late 1");

        regions.rest();

        assertThat(regions.agreed("hkeys")).containsExactlyInAnyOrder("early", "late");
        assertThat(regions.agreed("ttl")).containsExactly("-1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void aLateExtensionRevivesAKeyUnlessAWriteHasBegunANewOne(int bytes) {
        fill(bytes, "expire 5");
        regions.run(eu, "expire 3600");
        regions.wallMillis += 60_000;
        assertThat(regions.run(us, "exists")).containsExactly("0");
        regions.meet();
        assertThat(regions.agreed("hkeys")).containsExactly("filling");

        regions.run(eu, "expire 7200");
        regions.wallMillis += 3_600_000;
        regions.run(us, "hset new 1");
        regions.rest();
        assertThat(regions.agreed("hkeys")).containsExactly("new");
    }

    @Test
    void aRenewalThroughTheRpcsReplacesTheExpiryOfACommand() {
        regions.run(eu, "incr", "expire 10");
        eu.at(++regions.wallMillis).update(KEY, new Step(Place.PLAIN, new TypeChange.Renew(true)));

        assertThat(regions.run(eu, "incr", "ttl")).containsExactly("-1");
    }

    /** With {@code -Ddotkv.seeds=250} there are a million resets and expiries. */
    @Test
    void theRecordsOfResetsAndExpiriesStayLevel() {
        List<Integer> rows = new ArrayList<>();
        for (int round = 0; round < 20 * Long.getLong("dotkv.seeds", 1); round++) {
            for (int user = 0; user < 50; user++) {
                regions.key = Key.of(round + ":" + user);
                regions.send(us, "incr");
                regions.send(eu, "getdel");
                regions.send(us, "incr");
                regions.send(eu, "pexpire 1");
                regions.send(us, "set new");
                regions.send(eu, "del");
                regions.key = Key.of(round + "-" + user);
                regions.send(us, "set brief px 1");
            }
            regions.wallMillis += 5_000;
            regions.meet();
            regions.both.forEach(regions::sweep);
            rows.add(regions.rows(eu).size());
        }

        assertThat(rows.subList(5, rows.size())).containsOnly(rows.get(5));
        regions.assertNothingIsLeft();
    }

    @Test
    void theSweepRemovesTheExpiryMarkWithTheLastHead() {
        regions.run(eu, "hset a " + "v".repeat(20_000), "hset b 1", "expire 3600");
        regions.meet();
        regions.run(eu, "hdel a");
        regions.run(us, "hdel b");
        regions.meet();

        while (LargeCollections.hasHead(us.stored(KEY))) {
            regions.wallMillis += 1_000;
            regions.sweep(us);
        }

        assertThat(us.stored(KEY).leaves()).isEmpty();
    }

    @Test
    void aFieldHasOneExpiryToo() {
        fill(20_000);
        regions.send(us, "hincrby n 1");
        regions.run(eu, "hpexpireat 2000000 fields 1 n");
        regions.run(us, "hincrby n 1");

        regions.rest();

        assertThat(regions.agreed("hpexpiretime fields 1 n")).containsExactly("2000000");
        regions.wallMillis = 2_000_000;
        assertThat(regions.agreed("hkeys")).containsExactly("filling");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFieldThatIsWrittenAgainLosesItsEarlierExpiry(boolean expiresAgain) {
        regions.run(eu, "hsetex ex 100 fields 1 f 5", "hexpire 1000 fields 1 f", "hsetex ex 10 fields 1 f 7");
        regions.wallMillis += 12_000;
        regions.run(eu, "hincrby f 1");
        if (expiresAgain) {
            regions.run(eu, "hexpire 5000 fields 1 f");
        }

        regions.rest();
        regions.wallMillis += 1_000_000;

        assertThat(regions.agreed("hget f")).containsExactly("1");
    }

    @Test
    void aFieldThatKeepsItsExpiryHasNoSayInIt() {
        regions.send(eu, "hsetex ex 100 fields 1 f 5");
        regions.run(eu, "hpexpireat 2000000 fields 1 f");
        regions.run(us, "hsetex keepttl fields 1 f 7");
        regions.meet();

        assertThat(regions.agreed("hpexpiretime fields 1 f")).containsExactly("2000000");
    }

    @Test
    void anInlineValueStaysAwayWhenItHasLostToAFieldThatExpires() {
        regions.run(us, "hset f old");
        regions.run(eu, "hsetex pxat 1005000 fields 1 f new");
        regions.meet();
        assertThat(regions.agreed("hpexpiretime fields 1 f")).containsExactly("1005000");
        assertThat(regions.agreed("hgetall")).containsExactly("f", "new");

        regions.wallMillis = 1_005_000;

        assertThat(regions.agreed("hget f")).isEmpty();
        assertThat(regions.agreed("exists")).containsExactly("0");
        regions.assertNothingIsLeft();
    }

    @Test
    void aBackupLacksAnInlineValueThatHasLostToAFieldThatHasExpired() throws DamagedRowException {
        regions.run(us, "hset f old");
        regions.run(eu, "hsetex pxat 1005000 fields 1 f new", "hsetex pxat 2000000 fields 1 g stays");
        regions.meet();
        regions.wallMillis = 1_005_000;
        assertThat(regions.agreed("hgetall")).containsExactly("g", "stays");
        Key control = new ElementRows(KEY, Kind.HASH).control();
        BackupRows backup = new BackupRows(eu.engine, Host.STORE, regions.wallMillis, DotSet.EMPTY, 1_000);

        Row saved = backup.of(control, eu.stored(control)).getFirst().row();

        assertThat(eu.stored(KEY).leaves()).anyMatch(leaf -> leaf.payload().equals(Bytes.utf8("old")));
        assertThat(saved.leaves()).noneMatch(leaf -> leaf.payload().equals(Bytes.utf8("old")));
    }

    @Test
    void valuesOfTheRpcsKeepTheirOwnExpiriesAndNeverLose() {
        us.mutate(KEY, Bytes.utf8("sibling"), Optional.of(DotSet.EMPTY));
        regions.run(eu, "set new ex 5");
        regions.rest();
        assertThat(regions.agreed("get")).containsExactly("sibling");

        us.put("k", "other");
        regions.run(eu, "set newer", "del");
        regions.rest();
        assertThat(regions.agreed("get")).containsExactly("other");
    }
}
