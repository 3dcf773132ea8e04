package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.NotServedException;
import io.dotkv.storage.replica.store.ExpiryIndex;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Attempts of one command at several replicas. */
class CommandRetriesTest {

    private static final Key KEY = Key.of("k");
    private static final long NOW = 1_000;
    private static final Requests.Execute.Mode FIRST =
            new Requests.Execute.Mode(Requests.Execute.Retries.ANYWHERE, true, false);
    private static final Requests.Execute.Mode RETRY =
            new Requests.Execute.Mode(Requests.Execute.Retries.THIS_ONE, true, false);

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
    void aRenewedAttemptOfAChangeOfAStringOutlivesTheOtherThoughTheirValuesDiffer() {
        meet();
        send(run(a, 1, FIRST, "set", "old", "EX", "5"), b);
        run(a, 2, FIRST, "setrange", "0", "b");
        run(a, 3, FIRST, "setrange", "2", "t");
        run(b, 3, RETRY, "setrange", "2", "t");
        run(b, 4, FIRST, "persist");

        expireAndSettle();

        assertThat(b.values("k")).containsExactly("olt");
    }

    @Test
    void aRenewedAttemptThatWasWrittenBesideAnOlderReleaseStaysAfterTheUpgrade() {
        meet(Feature.UNANNOUNCED_FORMAT);
        run(a, 1, FIRST, "set", "v", "EX", "5");
        run(b, 1, RETRY, "set", "v", "EX", "5");
        run(b, 2, FIRST, "persist");
        // An older replica removes the first attempt whatever else it has.
        expire(a);

        settle();

        assertThat(a.values("k")).containsExactly("v");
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
        meet(Feature.CURRENT_FORMAT);
    }

    private void meet(int format) {
        for (Peer peer : List.of(a, b)) {
            Peer other = peer == a ? b : a;
            peer.replica.maintenance().peers().announced(format);
            peer.replica.maintenance().peers().others(List.of(other.node()));
            peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
            peer.replica.maintenance().peers().reported(other.node(), other.asking(), 0);
        }
    }

    private static Execution run(Peer peer, int id, Requests.Execute.Mode mode, String verb, String... words) {
        Execution execution = peer.replica
                .commands()
                .run(
                        Command.of(verb, KEY, Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new)),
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
