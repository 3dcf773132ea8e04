package io.dotkv.storage.grpc;

import static io.dotkv.storage.grpc.InProcess.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.grpc.exchange.ExchangeRoutes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each of two streams ends at a server of its own, so that a test sees which stream a call has taken. */
class SeveralStreamsTest {
    private static final Partitioning PARTITIONS = new Partitioning(8);

    @AutoClose
    private final InProcess even = InProcess.connected();

    @AutoClose
    private final InProcess odd = InProcess.connected();

    @AutoClose
    private final RemoteStorage remote = new RemoteStorage(
            "peer",
            new ExchangeRoutes(
                    Stream.of(even, odd)
                            .map(each -> new ExchangeRoutes.Route(each.channel, even.ports()))
                            .toList(),
                    () -> PARTITIONS,
                    false),
            even.settings,
            new ByteBudget(0));

    @BeforeEach
    void connect() {
        even.time.runUntil(remote::isReachable, 5 * SECOND);
    }

    private static Stream<Key> keys() {
        return Stream.iterate(0, number -> number + 1)
                .map(number -> Key.of("key " + number))
                .limit(40);
    }

    private InProcess serverOf(Key key) {
        return PARTITIONS.partitionOf(key).number() % 2 == 0 ? even : odd;
    }

    /** Gets a key of the other stream, and then the key of the test's deltas. The scripted storage fails it at once. */
    private CompletableFuture<?> getBoth() {
        Key other = keys().filter(key -> !serverOf(key).equals(serverOf(Messages.KEY)))
                .findFirst()
                .orElseThrow();
        List<Command> commands =
                List.of(Command.of(Verbs.named("get"), other), Command.of(Verbs.named("get"), Messages.KEY));
        return remote.call(new Requests.Execute(
                        7,
                        commands,
                        new CommandId(1, 1),
                        0,
                        0,
                        new Requests.Execute.Mode(
                                Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE),
                        even.in(SECOND)))
                .toCompletableFuture();
    }

    @Test
    void theCallsOfAPartitionTakeOneStreamInTheirOrder() {
        keys().forEach(key -> remote.call(new Requests.Read(7, key, even.in(SECOND))));
        remote.mutate(Messages.mutate("apples", "r1", even.in(SECOND)), new Heard());

        for (InProcess server : List.of(even, odd)) {
            assertThat(server.storage.reads.stream().map(read -> read.request().key()))
                    .isNotEmpty()
                    .isEqualTo(
                            keys().filter(key -> serverOf(key).equals(server)).toList());
        }
        assertThat(serverOf(Messages.KEY).storage.mutations).hasSize(1);
    }

    @Test
    void commandsDoNotOvertakeADeltaForOneOfTheirKeysOnAnotherStream() {
        assertThat(getBoth()).isDone();
        remote.call(Messages.apply(1, even.in(SECOND)));

        CompletableFuture<?> behind = getBoth();

        assertThat(behind).isNotDone();
        serverOf(Messages.KEY).storage.applies.remove().answer().complete(Outcome.unknown("any answer"));
        assertThat(behind).isDone();
    }

    @Test
    void commandsThatWaitForADeltaAreRefusedAtTheirDeadline() {
        remote.call(Messages.apply(1, even.in(9 * SECOND)));
        CompletableFuture<?> behind = getBoth();

        even.time.runFor(SECOND + 1);

        assertThat(behind.resultNow()).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void theStorageIsReachableOnlyWhileAllStreamsStand() {
        odd.killServer();
        assertThat(remote.isReachable()).isFalse();

        odd.startServer();
        even.time.runFor(SECOND);
        assertThat(remote.isReachable()).isTrue();
    }

    @Test
    void onlyALargeNodeOfASmallClusterHasSeveralStreams() {
        assertThat(ExchangeRoutes.streams(1, 2)).isEqualTo(1);
        assertThat(ExchangeRoutes.streams(16, 2)).isEqualTo(4);
        assertThat(ExchangeRoutes.streams(16, 20)).isEqualTo(1);
    }
}
