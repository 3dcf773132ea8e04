package io.dotkv.redis.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.api.ClientApi;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RequestContext;
import io.dotkv.replication.api.Result;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ReplyRoomTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long ROOM = 1 << 20;

    private final SimulatedTime time = new SimulatedTime(1);
    private final Databases databases = new Databases(
            new ClientApi() {
                @Override
                public <R> CompletionStage<Result<R>> execute(RequestContext context, Operation<R> operation) {
                    throw new UnsupportedOperationException();
                }
            },
            time,
            new SeededRandom(1),
            new DatabaseSettings(Consistency.ONE, SECOND, 1 << 20, ROOM),
            Databases.Listeners.NONE);

    @Test
    void aProgramThatWaitsForItsNextRunLeavesThePassToOthers() {
        databases.settings().memory().replies().new Reservation().resize(2 * ROOM);
        ReplyRoom first = new ReplyRoom(databases, time);
        ReplyRoom second = new ReplyRoom(databases, time);
        ReplyRoom.Hold latched = first.holdUnderLatches();
        second.holdUnderLatches();
        CompletableFuture<Boolean> ofFirst = first.reserve(ROOM).toCompletableFuture();
        time.runFor(SECOND);
        CompletableFuture<Boolean> ofSecond = second.reserve(ROOM).toCompletableFuture();
        time.runFor(SECOND);
        assertThat(ofFirst).isCompletedWithValue(true);
        assertThat(ofSecond).isNotDone();

        first.lacksAll();
        first.hold();
        latched.close();
        var _ = first.reserveForNextRun();
        time.runFor(SECOND);

        assertThat(ofSecond).isCompletedWithValue(true);
    }
}
