package io.dotkv.storage.replica;

import static io.dotkv.storage.replica.CommandedReplicas.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.HybridTime;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The delete with which a move ends. A hash with a field of 20,000 bytes has element rows. */
class DeletesOfCopiesTest {
    private static final long NOW = 1_000;
    private static final Bytes HASH = Bytes.utf8("HASH");

    private final Peer ann = new Peer(1);
    private final Peer ben = new Peer(2);
    private final List<Peer> all = List.of(ann, ben);
    private long commands;

    DeletesOfCopiesTest() {
        all.forEach(peer -> peer.joins(all, Feature.CURRENT_FORMAT));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void anUnchangedKeyIsGoneAtOnce(int bytes) {
        fill(bytes);

        assertThat(drop(ann, page(ann, Bytes.EMPTY)).effect()).isEqualTo(Executed.Effect.DELETED);
        assertThat(ann.row(KEY).shown().leaves()).isEmpty();
        run(ann, "hset later " + "v".repeat(bytes));
        assertEverywhere("hkeys", "later");
        assertEverywhere("ttl", "-1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void whatWasWrittenAfterTheCopyStaysWithItsExpiry(int bytes) {
        fill(bytes);
        Bytes context = page(ann, Bytes.EMPTY);
        run(ben, "hset added 1 changed 2");
        ann.pull(ben);

        drop(ann, context);

        assertEverywhere("hlen", "2");
        assertEverywhere("hmget copied added changed", "1", "2");
        assertEverywhere("ttl", "100");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void whatTheReplicaOfALaterPageLacksStays(int bytes) {
        fill(bytes);
        run(ann, "hset missed 1");

        drop(ann, page(ben, page(ann, Bytes.EMPTY)));

        assertEverywhere("hkeys", "missed");
    }

    @Test
    void anIncrementAfterTheCopyStaysWithoutTheCopiedOnes() {
        run(ben, "hincrby n 100");
        ann.pull(ben);
        Bytes context = page(ann, Bytes.EMPTY);
        run(ben, "hincrby n 1");
        ann.pull(ben);

        drop(ann, context);

        assertEverywhere("hget n", "1");
    }

    @Test
    void aKeyOfSeveralKindsIsNotCopied() {
        run(ann, "hset f 1");
        run(ben, "sadd m");
        ann.pull(ben);

        assertThat(run(ann, pageOf(Bytes.EMPTY)).reply()).isEqualTo(new Reply.Failed(CommandException.SEVERAL_KINDS));
    }

    @Test
    void aMalformedContextDeletesNothing() {
        fill(1);

        assertThat(drop(ann, Bytes.EMPTY).reply()).isInstanceOf(Reply.Failed.class);
        assertEverywhere("hlen", "2");
    }

    private void fill(int bytes) {
        Peer.pullAll(all);
        run(ann, "hset changed 1 copied " + "v".repeat(bytes));
        run(ann, "expire 100");
        ben.pull(ann);
    }

    private static Command pageOf(Bytes earlier) {
        return Command.of(Verbs.PAGE_TO_MOVE, KEY, HASH, Bytes.EMPTY, Bytes.utf8("10"), earlier);
    }

    private Bytes page(Peer peer, Bytes earlier) {
        return ((Reply.Bulk) ((Reply.Items) run(peer, pageOf(earlier)).reply())
                        .items()
                        .getLast())
                .bytes();
    }

    private Execution drop(Peer peer, Bytes context) {
        return run(peer, Command.of(Verbs.DELETE_MOVED, KEY, HASH, context));
    }

    private void assertEverywhere(String line, String... words) {
        Peer.pullAll(all);
        all.forEach(peer -> assertThat(CommandedReplicas.wordsOf(run(peer, line).reply()))
                .as(line)
                .containsExactly(words));
    }

    private Execution run(Peer peer, String line) {
        return run(peer, CommandedReplicas.commandOf(line));
    }

    private Execution run(Peer peer, Command command) {
        Execution execution = peer.replica
                .commands()
                .run(
                        command,
                        new CommandRunner.Attempt(
                                new CommandId(0, ++commands),
                                new Requests.Execute.Mode(
                                                Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE)
                                        .with(Requests.Execute.Option.ACCEPTS_LAG),
                                peer.actor(),
                                () -> HybridTime.ofMillis(NOW),
                                NOW,
                                NOW,
                                true));
        peer.write();
        return execution;
    }
}
