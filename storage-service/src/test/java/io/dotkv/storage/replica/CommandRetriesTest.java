package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import io.dotkv.storage.collection.NotServedException;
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

    private void meet() {
        for (Peer peer : List.of(a, b)) {
            Peer other = peer == a ? b : a;
            peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
            peer.replica.maintenance().peers().others(List.of(other.node()));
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
