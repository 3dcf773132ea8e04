package io.dotkv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Retirements;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.types.DataType;
import io.dotkv.kernel.types.Place;
import io.dotkv.kernel.types.Step;
import io.dotkv.kernel.types.TypeChange;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.Assignment;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.identity.MemoryIdentityStore;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.ports.StoragePorts;
import io.dotkv.storage.replica.retry.WriteIdTable;
import io.dotkv.storage.replica.store.EngineKeys;
import io.dotkv.storage.simulated.HeapEngine;
import io.dotkv.storage.simulated.ScheduledWorkers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The records of request ids are unreadable, and the rows are not. No change is left half done, and the node goes on.
 */
class UnreadableRecordsTest {
    private static final long MILLI = 1_000_000;
    private static final Key KEY = Key.of("cart");
    private static final EngineKeys KEYS = new EngineKeys(new PartitionId(0));
    private static final Range<Bytes> RECORDS =
            Range.closedOpen(Bytes.wrap(KEYS.write(0)), Bytes.wrap(KEYS.duplicatesEnd()));

    private final SimulatedTime time = new SimulatedTime(1);
    private final List<Throwable> fatal = new ArrayList<>();
    private final LocalStorage storage;
    private boolean isUnreadable;
    private int failedReads;

    UnreadableRecordsTest() {
        Engine engine = new ForwardingEngine(new HeapEngine()) {
            @Override
            public byte @Nullable [] get(byte[] key) {
                read(key);
                return super.get(key);
            }

            @Override
            public Cursor scan(byte[] from, byte[] to) {
                read(from);
                return super.scan(from, to);
            }
        };
        ScheduledWorkers workers = new ScheduledWorkers(time.process(), ScheduledWorkers.Pace.of(MILLI, MILLI));
        storage = new LocalStorage(
                engine,
                new MemoryIdentityStore(),
                StorageRig.settings(StorageSettings.Durability.SYNC),
                new StoragePorts(time, new SeededRandom(1), "boot", workers, fatal::add));
        done(storage.call(new Requests.Assume(new Assignment(
                "c".repeat(32),
                new NodeId("n1"),
                1,
                1,
                0,
                1,
                1,
                StorageRig.held(1, 1, List.of()),
                List.of(),
                Retirements.NONE))));
    }

    private void read(byte[] place) {
        if (isUnreadable && RECORDS.contains(Bytes.wrap(place))) {
            failedReads++;
            throw new DamagedDataException("a bad sector", new IOException());
        }
    }

    @AfterEach
    void theDamageWasMetAndWasNotFatal() {
        assertThat(failedReads).isPositive();
        assertThat(fatal).isEmpty();
    }

    private <T> T done(CompletionStage<Outcome<T>> answer) {
        time.runFor(10 * MILLI);
        return StorageRig.done(answer);
    }

    private long soon() {
        return time.monotonicNanos() + 1000 * MILLI;
    }

    private Row row() {
        return done(storage.call(new Requests.Read(1, KEY, soon())));
    }

    private void changeCounter(TypeChange change, String requestId) {
        Update update = new Update(List.of(new Step(new Place(List.of(), DataType.COUNTER), change)));
        StorageRig.Told told = new StorageRig.Told();
        storage.mutate(new Requests.Mutate(1, KEY, new Mutation.Typed<>(update), requestId, soon()), told);
        done(told.ended);
    }

    private Delta putOfNode2() {
        return MultiValueRegister.replaceSeen(
                KEY, new Dot(new Actor(2, 1), 1), HybridTime.ofMillis(1), Bytes.utf8("pears"), Row.EMPTY);
    }

    /** An event in the clock without its value would be taken for a deletion, by all replicas. */
    @Test
    void theWriteOfAnotherReplicaIsTakenWithItsValue() {
        isUnreadable = true;
        Delta put = putOfNode2();

        var applied = storage.call(new Requests.Apply(1, put, "request", soon()));
        time.runFor(10 * MILLI);

        assertThat(row().context().contains(put.events().getFirst())).isTrue();
        assertThat(row().leaves()).isEqualTo(put.leaves());
        done(applied);
    }

    @Test
    void twoTriesOfAWriteWaitToBeSettled() {
        changeCounter(new TypeChange.Increase(5), "request");
        done(storage.call(new Requests.Apply(1, putOfNode2(), "request", soon())));
        isUnreadable = true;

        time.runFor(3000 * MILLI);

        assertThat(row().leaves()).hasSize(2);
    }

    @Test
    void oldRecordsAreDroppedUnread() {
        isUnreadable = true;

        time.runFor(TimeUnit.MINUTES.toNanos(WriteIdTable.GENERATION_MINUTES + 1));

        assertThat(row().leaves()).isEmpty();
    }
}
