package io.dotkv.storage.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Retirements;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.collection.CommandRunner;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that began before a key expired, and is still running when the grace period has ended. */
class LongProgramsTest {
    private static final Key KEY = Key.of("k");
    private static final long BEGAN = 1_000;
    private static final long LATE = 600_000;
    private static final long HOLDER = 7;
    private static final Requests.Execute.Mode MODE = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    private final Peer peer = new Peer(1);
    private int commands;

    @BeforeEach
    void beAlone() {
        peer.replica.maintenance().agreed(Retirements.NONE, peer.actor());
        peer.replica.maintenance().peers().others(List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void aLatchedKeyIsNotFreedUntilItsRelease(int valueBytes) {
        run(BEGAN, "hset", "field", "v".repeat(valueBytes));
        run(BEGAN, "pexpire", "60");
        peer.replica.holds().latches().take(KEY, HOLDER, 0);

        sweep(LATE);
        assertThat(run(LATE, "hlen")).isEqualTo(Reply.of(1));

        peer.replica.holds().latches().release(KEY, HOLDER);
        sweep(2 * LATE);
        assertThat(run(2 * LATE, "hlen")).isEqualTo(Reply.of(0));
    }

    @Test
    void aValueThatOtherReplicasMayHaveFreedIsNotRenewed() {
        run(BEGAN, "set", "5", "px", "60");

        assertThat(run(LATE, "persist")).isEqualTo(Reply.of(0));
        assertThat(run(LATE, "incr")).isEqualTo(Reply.of(6));
        assertThat(run(LATE, "pttl")).isEqualTo(Reply.of(60));
        assertThat(run(BEGAN + 1_000, "persist")).isEqualTo(Reply.of(1));
    }

    private void sweep(long wallMillis) {
        for (int round = 0; round < 5; round++) {
            peer.replica.maintenance().expire(wallMillis + round * 10_000L, 100, key -> fail(key + " is not damaged"));
            peer.write();
        }
    }

    private Reply run(long wallMillis, String verb, String... words) {
        CommandRunner.Attempt attempt = new CommandRunner.Attempt(
                new CommandId(0, ++commands),
                MODE,
                peer.actor(),
                () -> HybridTime.ofMillis(wallMillis),
                BEGAN,
                wallMillis,
                true);
        Command command = Command.of(
                Verbs.named(verb), KEY, Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new));
        Reply reply = peer.replica.commands().run(command, attempt).reply();
        peer.write();
        return reply;
    }
}
