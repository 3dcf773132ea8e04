package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.kernel.types.PlainValue;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.store.PartitionStore;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Attempts of one command at several replicas. */
class CommandRetriesTest {

    private static final Key KEY = Key.of("k");
    private static final long NOW = 1_000;
    private static final Requests.Execute.Mode FIRST = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ANYWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);
    private static final Requests.Execute.Mode RETRY = new Requests.Execute.Mode(
                    Requests.Execute.Retries.THIS_ONE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    private final Peer a = new Peer(1);
    private final Peer b = new Peer(2);

    @Test
    void aFirstAttemptThatItsRetryHasOvertakenReplacesNoLaterValue() {
        send(run(b, 1, RETRY, "set", "old"), a);
        send(run(b, 2, FIRST, "set", "new"), a);

        assertThatThrownBy(() -> run(a, 1, FIRST, "set", "old")).isInstanceOf(NotServedException.class);
        assertThat(a.values("k")).containsExactly("new");
    }

    @Test
    void aSecondAttemptOfAnIncrementIsNotGivenBackToADeletedCollection() {
        meet();
        send(run(a, 1, FIRST, "hset", "large", "v".repeat(20_000)), b);
        Execution first = run(a, 2, FIRST, "hincrby", "n", "1");
        send(run(b, 2, RETRY, "hincrby", "n", "1"), a);
        send(first, b);
        send(run(a, 3, FIRST, "del"), b);
        run(b, 4, FIRST, "hset", "later", "v".repeat(20_000));
        meet();

        b.settleDuplicates();

        assertThat(run(b, 5, FIRST, "hkeys").reply()).isEqualTo(Reply.array(List.of(Reply.text("later"))));
    }

    /** The amount stands in place of the %s. */
    @ParameterizedTest
    @CsvSource({
        "'', 0, incrby %s, 1, get, 112",
        "'', 0, incrbyfloat %s, 0.25, get, 111.25",
        "hset, 1, hincrby 0 %s, 1, hget 0, 112",
        "hset, 200, hincrby 200 %s, 1, hget 200, 112",
        "hset, 1, hincrbyfloat 0 %s, 0.25, hget 0, 111.25",
        "hset, 200, hincrbyfloat 200 %s, 0.25, hget 200, 111.25",
        "zadd, 1, zincrby %s 0, 0.25, zscore 0, 111.25",
        "zadd, 200, zincrby %s 200, 0.25, zrangebyscore 111.25 111.25, 200"
    })
    void aDoubledIncrementCountsOnceAmongEarlierAndLaterOnes(
            String filling, int elements, String increment, String amount, String read, String expected) {
        meet();
        if (elements > 0) {
            send(run(a, 1, FIRST, filling, zeros(filling, elements)), b);
        }
        send(runLine(a, 2, FIRST, increment.replace("%s", "60")), b);
        send(runLine(b, 7, FIRST, increment.replace("%s", "40")), a);
        runLine(a, 3, FIRST, increment.replace("%s", amount));
        runLine(b, 3, RETRY, increment.replace("%s", amount));
        runLine(b, 4, FIRST, increment.replace("%s", "10"));
        settle();
        runLine(b, 5, FIRST, increment.replace("%s", "1"));
        settle();

        assertThat(List.of(a, b))
                .extracting(peer -> text(runLine(peer, 6, FIRST, read).reply()))
                .containsOnly(expected);
    }

    /** The arguments for so many fields or members, named from 0 on, whose values or scores are 0. */
    private static String[] zeros(String verb, int count) {
        return IntStream.range(0, count)
                .mapToObj(Integer::toString)
                .flatMap(name -> verb.equals("zadd") ? Stream.of("0", name) : Stream.of(name, "0"))
                .toArray(String[]::new);
    }

    private static String text(Reply reply) {
        return switch (reply) {
            case Reply.Items items -> text(Iterables.getOnlyElement(items.items()));
            case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.UTF_8);
            case Reply.Real(double value) -> Double.toString(value);
            case Reply.Status _, Reply.Failed _, Reply.Int _, Reply.Nil _ -> reply.toString();
        };
    }

    @Test
    void aDoubledIncrementCountsOnceThoughOnlyOneAttemptHasRemovedADeletedField() {
        meet();
        send(run(a, 1, FIRST, "hset", zeros("hset", 200)), b);
        run(a, 2, FIRST, "hset", "n", "7");
        send(run(a, 3, FIRST, "del"), b);
        send(run(a, 4, FIRST, "hset", zeros("hset", 200)), b);
        run(a, 5, FIRST, "hincrby", "n", "1");
        run(b, 5, RETRY, "hincrby", "n", "1");
        settle();

        assertThat(run(a, 6, FIRST, "hget", "n").reply()).isEqualTo(Reply.text("1"));
    }

    @Test
    void aCancelLivesAsLongAsAShareThatWasRenewedBesideIt() {
        meet();
        send(run(a, 1, FIRST, "set", "0", "EX", "5"), b);
        run(a, 2, FIRST, "incr");
        run(b, 2, RETRY, "incr");
        Peer.pullAll(List.of(a, b));
        a.settleDuplicates();
        run(b, 3, FIRST, "expire", "100");
        Peer.pullAll(List.of(a, b));
        expire(a, NOW);
        b.pull(a);

        assertThat(PlainValue.summed(b.row(KEY).liveAt(NOW + 60_000).leaves()))
                .extracting(Leaf::payload)
                .containsExactly(Bytes.utf8("1"));
    }

    @Test
    void aRenewalByAnUpdateKeepsEqualSharesOfAScore() {
        meet();
        run(a, 1, FIRST, "zincrby", "1", "m");
        run(b, 2, FIRST, "zincrby", "1", "m");
        settle();
        a.update(KEY, Update.renewal(0).steps().getFirst());

        assertThat(run(a, 3, FIRST, "zscore", "m").reply()).isEqualTo(new Reply.Real(2));
    }

    @Test
    void aDeletedFieldStaysAwayThoughTheOtherAttemptOfItsWriteIsRenewed() {
        meet();
        run(a, 1, FIRST, "hsetex", "EX", "100", "FIELDS", "1", "f", "v");
        run(b, 1, RETRY, "hsetex", "EX", "100", "FIELDS", "1", "f", "v");
        run(b, 2, FIRST, "hdel", "f");
        run(a, 3, FIRST, "hgetex", "EX", "200", "FIELDS", "1", "f");

        settle();

        assertThat(run(a, 4, FIRST, "hget", "f").reply()).isEqualTo(Reply.NIL);
        assertThat(run(b, 4, FIRST, "hget", "f").reply()).isEqualTo(Reply.NIL);
    }

    @Test
    void aDeletedFieldStaysAwayThoughTheNodeOfTheOtherAttemptHasLostThePartition() {
        meet();
        run(a, 1, FIRST, "hsetex", "EX", "100", "FIELDS", "1", "f", "v");
        run(b, 1, RETRY, "hsetex", "EX", "100", "FIELDS", "1", "f", "v");
        run(b, 2, FIRST, "hdel", "f");
        b.pull(a);

        b.settleDuplicates();

        assertThat(run(b, 3, FIRST, "hget", "f").reply()).isEqualTo(Reply.NIL);
    }

    @Test
    void aRetryStaysThatReplacedTheWriteWhichHadReplacedItsFirstAttempt() {
        meet();
        run(a, 1, FIRST, "hset", "f", "retried");
        send(run(a, 2, FIRST, "hset", "f", "between"), b);
        run(b, 1, RETRY, "hset", "f", "retried");

        settle();

        assertThat(run(a, 3, FIRST, "hget", "f").reply()).isEqualTo(Reply.text("retried"));
    }

    @Test
    void aDeletedHashStaysAwayThoughTwoRetriedWritesOfItMet() {
        meet();
        for (Peer peer : List.of(a, b)) {
            run(peer, 1, RETRY, "hset", "f", "1", "g", "1");
            run(peer, 2, RETRY, "hset", "g", "2");
        }
        run(b, 3, FIRST, "del");

        settle();

        assertThat(run(a, 4, FIRST, "hlen").reply()).isEqualTo(Reply.of(0));
    }

    @Test
    void aRemovedFieldStaysAwayBesideAnotherRetriedField() {
        meet();
        send(run(a, 1, FIRST, "hset", "g", "0"), b);
        for (Peer peer : List.of(a, b)) {
            run(peer, 2, RETRY, "hset", "f", "1");
            run(peer, 3, RETRY, "hset", "g", "2");
        }
        run(b, 4, FIRST, "hdel", "g");

        settle();

        assertThat(run(a, 5, FIRST, "hkeys").reply()).isEqualTo(Reply.array(List.of(Reply.text("f"))));
    }

    @Test
    void theClearMarkOfARetriedDeleteStaysThoughThatOfItsFirstAttemptWasReplaced() {
        meet();
        String large = "v".repeat(20_000);
        send(run(a, 1, FIRST, "hset", "first", large), b);
        run(b, 2, FIRST, "hset", "deleted", large);
        run(a, 3, FIRST, "del");
        run(b, 3, RETRY, "del");
        run(a, 4, FIRST, "hset", "again", large);
        run(a, 5, FIRST, "del");

        settle();

        assertThat(LargeCollections.clearMarks(b.row(new ElementRows(KEY, Kind.HASH).control())))
                .hasSize(2);
    }

    @Test
    void aRenewedAttemptOfAPushOutlivesTheOtherThoughTheirPositionsDiffer() {
        meet();
        send(run(a, 1, FIRST, "rpush", "first"), b);
        send(run(a, 2, FIRST, "expire", "5"), b);
        run(a, 3, FIRST, "rpush", "second");
        run(a, 4, FIRST, "rpush", "twice");
        run(b, 4, RETRY, "rpush", "twice");
        run(b, 5, FIRST, "persist");

        expireAndSettle();

        assertThat(run(b, 6, FIRST, "lindex", "-1").reply()).isEqualTo(Reply.text("twice"));
    }

    @Test
    void aRenewalOfOneAttemptOfAChangeOfAStringKeepsBothThoughTheirValuesDiffer() {
        meet();
        send(run(a, 1, FIRST, "set", "old", "EX", "5"), b);
        run(a, 2, FIRST, "setrange", "0", "b");
        run(a, 3, FIRST, "setrange", "2", "t");
        run(b, 3, RETRY, "setrange", "2", "t");
        run(b, 4, FIRST, "persist");

        expireAndSettle();

        assertThat(b.values("k")).containsExactly("blt", "olt");
    }

    @Test
    void anAttemptThatIsRenewedOnlyAfterTheOtherHasExpiredStays() {
        meet();
        run(a, 1, FIRST, "set", "v", "EX", "5");
        // A time to live that counts from a late retry ends later.
        run(b, 1, RETRY, "set", "v", "EX", "100");
        settle();
        expire(a);
        expire(b);
        run(b, 2, FIRST, "expire", "200");

        settle();

        assertThat(run(a, 3, FIRST, "get").reply()).isEqualTo(Reply.text("v"));
    }

    @Test
    void anExpiredAttemptLeavesWithTheRenewedOne() {
        meet();
        run(a, 1, FIRST, "set", "v", "EX", "5");
        run(b, 1, RETRY, "set", "v", "EX", "5");
        run(b, 2, FIRST, "expire", "100");
        expireAndSettle();
        assertThat(a.values("k")).containsExactly("v", "v");

        expire(a, NOW + 200_000);

        assertThat(a.values("k")).isEmpty();
    }

    @Test
    void aRowWhoseMarkAnOlderReleaseHasSetAtTheFirstExpiryLeavesToo() {
        meet();
        run(a, 1, FIRST, "set", "v", "EX", "5");
        run(b, 1, RETRY, "set", "v", "EX", "5");
        run(b, 2, FIRST, "expire", "100");
        settle();
        ExpiryIndex marks = new ExpiryIndex(new PartitionStore(Peer.PARTITION).keys(), a.engine);
        marks.move(KEY, ExpiryIndex.dueMillis(NOW + 100_000), ExpiryIndex.dueMillis(NOW + 5_000));
        a.tamper(marks::addTo);
        a.restart();
        meet();

        expire(a);
        expire(a, NOW + 200_000);

        assertThat(a.values("k")).isEmpty();
    }

    private void settle() {
        for (int round = 0; round < 2; round++) {
            Peer.pullAll(List.of(a, b));
            meet();
            a.settleDuplicates();
            b.settleDuplicates();
        }
    }

    private void expireAndSettle() {
        settle();
        expire(a);
        expire(b);
        // A start makes a replica look at all attempts again.
        a.restart();
        b.restart();
        settle();
    }

    private void expire(Peer peer) {
        expire(peer, NOW + 60_000);
    }

    /** Removes what has expired, as if the other replica had nothing that this one lacks. */
    private void expire(Peer peer, long wallMillis) {
        int other = (peer == a ? b : a).node();
        peer.hears(other, peer.clock());
        peer.replica.maintenance().peers().reportedTime(other, wallMillis);
        peer.replica.maintenance().expire(wallMillis, 100, _ -> {});
        peer.write();
    }

    private void meet() {
        for (Peer peer : List.of(a, b)) {
            Peer other = peer == a ? b : a;

            peer.replica.maintenance().peers().others(List.of(other.node()));
            peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
            peer.replica.maintenance().peers().reported(other.node(), other.asking(), 0);
        }
    }

    private static Execution runLine(Peer peer, int id, Requests.Execute.Mode mode, String line) {
        String[] words = line.split(" ", -1);
        return run(peer, id, mode, words[0], Arrays.copyOfRange(words, 1, words.length));
    }

    private static Execution run(Peer peer, int id, Requests.Execute.Mode mode, String verb, String... words) {
        Execution execution = peer.replica
                .commands()
                .run(
                        Command.of(
                                Verbs.named(verb),
                                KEY,
                                Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new)),
                        new CommandRunner.Attempt(
                                new CommandId(0, id),
                                mode,
                                peer.actor(),
                                () -> HybridTime.ofMillis(NOW),
                                NOW,
                                NOW,
                                true));
        peer.write();
        return execution;
    }

    private static void send(Execution execution, Peer to) {
        Delta delta = Objects.requireNonNull(execution.delta());
        Peer.damageFree(() -> to.replica.replicatedWrites().applyWhole(delta, execution.requestId()));
        to.write();
    }
}
