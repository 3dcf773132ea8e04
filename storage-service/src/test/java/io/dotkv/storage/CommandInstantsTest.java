package io.dotkv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which instant a replica grants to the commands of a script that holds a latch. Each command takes a second. */
class CommandInstantsTest {
    private static final long SECOND = 1_000_000_000;
    private static final long HOLDER = 7;
    private static final Requests.Execute.Mode MODE = new Requests.Execute.Mode(
                    Requests.Execute.Retries.ELSEWHERE, Requests.Execute.Durability.AT_ONCE)
            .with(Requests.Execute.Option.ACCEPTS_LAG);

    private final SimulatedTime time = new SimulatedTime(1);
    private final LocalStorage storage = new LocalStorage(
            new HeapEngine(),
            new MemoryIdentityStore(),
            StorageRig.settings(StorageSettings.Durability.SYNC),
            new StoragePorts(
                    time,
                    new SeededRandom(1),
                    "boot",
                    new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(1, 1)),
                    Assertions::fail));
    private int commands;

    @BeforeEach
    void serve() {
        var _ = storage.call(new Requests.Assume(StorageRig.ofOnePartition(1, 0)));
        time.runFor(SECOND);
    }

    @ParameterizedTest
    @ValueSource(longs = {-300_000, 300_000})
    void theInstantOfASenderWithAWrongClockIsReplacedByThePresent(long errorMillis) {
        long now = time.wallMillis();
        run(now + errorMillis, "set", "v", "ex", "60");

        assertThat(run(now, "ttl")).isEqualTo(Reply.of(60));
    }

    @Test
    void anInstantMayBeAsOldAsTheLatch() {
        long began = time.wallMillis();
        run(began, "set", "v", "ex", "60");

        for (int second = 0; second < 25; second++) {
            assertThat(run(began, "ttl")).isEqualTo(Reply.of(60));
        }
    }

    private Reply run(long instantMillis, String verb, String... words) {
        Command command = Command.of(
                Verbs.named(verb),
                Key.of("k"),
                Stream.of(words).map(Bytes::utf8).toArray(Bytes[]::new));
        var answer = storage.call(new Requests.Execute(
                1,
                List.of(command),
                new CommandId(0, ++commands),
                HOLDER,
                instantMillis,
                MODE,
                time.monotonicNanos() + SECOND));
        time.runFor(SECOND);
        return StorageRig.done(answer).getFirst().reply();
    }
}
