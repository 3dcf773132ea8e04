package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.assertRefused;
import static io.dotkv.storage.StorageRig.await;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.onThreads;
import static io.dotkv.storage.StorageRig.putting;
import static io.dotkv.storage.StorageRig.reading;
import static io.dotkv.storage.StorageRig.refusal;
import static io.dotkv.storage.StorageRig.scanning;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Samples;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.ScriptedEngine;
import io.dotkv.storage.local.LocalStorage;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.storage.shard.ShardSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Engines that fail, disks that damage rows, queues that fill, and a stop in the middle of everything. */
@Tag("integration")
class StorageTroubleTest {
    @AutoClose
    private final StorageRig ann;

    StorageTroubleTest(@TempDir Path folder) {
        ann = new StorageRig(folder, 1);
        ann.start();
    }

    @Test
    void anEngineThatStaysStalledShedsWritesAndServesReadsAndTakesWritesAgainAfterwards() {
        ann.put("cart", "apples");
        ann.engine().stall(true);
        ann.put("cart", "within half a second it may end by itself");
        long end = System.nanoTime() + 30_000_000_000L;
        while (!(await(ann.mutate(putting("cart", "pears")).ended) instanceof Outcome.Refused<Confirmation>)) {
            assertThat(System.nanoTime()).isLessThan(end);
        }
        ann.assertRefuses(putting("cart", "pears"), Refusal.Reason.OVERLOADED);
        assertThat(ann.refusal(putting("cart", "pears")).detail()).contains("takes no writes until");
        assertThat(ann.values("cart")).hasSize(1);
        ann.engine().stall(false);
        while (!(await(ann.mutate(putting("cart", "plums")).ended) instanceof Outcome.Done<Confirmation>)) {
            assertThat(System.nanoTime()).isLessThan(end);
        }
        assertThat(ann.values("cart")).containsExactly("plums");
    }

    @Test
    void aFailedWriteLeavesItsOutcomeUnknownAndEndsAllFurtherWrites() {
        Delta delta = ann.put("cart", "apples");
        ann.engine().beforeWrite(ScriptedEngine.fails("the disk is full"));
        StorageRig.Told told = ann.mutate(putting("cart", "pears"));
        assertThat(await(told.ended)).isEqualTo(Outcome.unknown("the disk is full"));
        for (int partition = 0; partition < StorageRig.PARTITIONS; partition++) {
            Refusal refusal = ann.refusal(putting(StorageRig.keyIn(partition), "pears"));
            assertThat(refusal.reason()).isEqualTo(Refusal.Reason.ENGINE_FAILED);
            assertThat(refusal.detail()).isEqualTo("node n1: the disk is full");
        }
        assertRefused(ann.storage().call(new Requests.Apply(1, delta, "", soon())), Refusal.Reason.ENGINE_FAILED);
        assertRefused(ann.storage().call(scanning(9)), Refusal.Reason.ENGINE_FAILED);
        assertThat(ann.values("cart")).containsExactly("apples");
        assertThat(ann.fatal).hasSize(1);
    }

    @Test
    void everyWriterIsAnsweredWhenTheEngineFailsUnderThem() throws InterruptedException {
        AtomicBoolean failing = new AtomicBoolean();
        ann.engine().beforeWrite(() -> {
            if (failing.get()) {
                ScriptedEngine.fails("the disk is gone").run();
            }
        });
        List<StorageRig.Told> told = Collections.synchronizedList(new ArrayList<>());
        onThreads(4, writer -> {
            for (int put = 0; put < 300; put++) {
                told.add(ann.mutate(putting("key " + put, "v")));
                failing.compareAndSet(false, put == 100);
            }
        });
        assertThat(told)
                .hasSize(1200)
                .allSatisfy(one -> assertThat(await(one.ended)).isNotNull());
        assertThat(ann.fatal).hasSize(1);
    }

    /** What an unwritten write did to the row would be seen elsewhere, and the write itself be nowhere. */
    @Test
    void aRetryDoesNotSpreadWhatIsLostWithTheBatch() throws InterruptedException {
        Requests.Mutate put = putting("cart", "apples", Optional.empty(), "first");
        ann.done(put);
        CountDownLatch writing = new CountDownLatch(1);
        CountDownLatch queued = new CountDownLatch(1);
        ann.engine().beforeWrite(() -> {
            writing.countDown();
            waitFor(queued);
            ann.engine().beforeWrite(ScriptedEngine.fails("the disk is gone"));
        });
        StorageRig.Told other = ann.mutate(putting("cart", "plums"));
        writing.await();
        StorageRig.Told replaced = ann.mutate(putting("cart", "pears"));
        StorageRig.Told retried = ann.mutate(put);
        queued.countDown();
        assertThat(await(other.ended)).isInstanceOf(Outcome.Done.class);
        assertThat(await(replaced.ended)).isEqualTo(Outcome.unknown("the disk is gone"));
        assertThat(await(retried.ended)).isEqualTo(Outcome.unknown("the disk is gone"));
        assertThat(replaced.assigned).isDone();
        assertThat(retried.assigned).isNotDone();
    }

    @Test
    void aReadThatFailsInsideAWriteEndsThatWriteToo() {
        ann.engine().beforeRead(ScriptedEngine.fails("the disk does not answer"));
        assertThat(await(ann.mutate(putting("cart", "apples")).ended))
                .isEqualTo(Outcome.unknown("the disk does not answer"));
        assertThat(ann.fatal).hasSize(1);
    }

    @Test
    void aFailedBackgroundSyncEndsAllFurtherWrites() {
        ann.close();
        StorageSettings settings = StorageRig.settings(StorageSettings.Durability.PERIODIC);
        CountDownLatch failed = new CountDownLatch(1);
        CountDownLatch told = new CountDownLatch(1);
        ann.onFatal(told::countDown);
        ann.with(settings.withPeriodicSync(Duration.ofMillis(1))).around(engine -> {
            engine.beforeSync(() -> {
                failed.countDown();
                ScriptedEngine.fails("the log cannot be synced").run();
            });
            return engine;
        });
        ann.start();
        waitFor(failed);
        Refusal refusal = null;
        while (refusal == null) {
            refusal = await(ann.mutate(putting("cart", "apples")).ended)
                            instanceof Outcome.Refused<Confirmation>(Refusal why)
                    ? why
                    : null;
        }
        assertThat(refusal.reason()).isEqualTo(Refusal.Reason.ENGINE_FAILED);
        assertThat(refusal.detail()).isEqualTo("node n1: the log cannot be synced");
        // The writer may be refused a moment before the syncing thread has told.
        waitFor(told);
        ann.close();
        assertThat(ann.fatal).hasSize(1);
    }

    /** Starts anew with one shard and so much room in its queue. */
    private void restartWithRoomFor(int tasks, long bytes) {
        ann.close();
        ann.with(StorageRig.settings(StorageSettings.Durability.SYNC)
                .with(new StorageSettings.Threads(1, 2))
                .with(new ShardSettings(true, tasks, bytes, Duration.ofMinutes(1))));
        ann.start();
    }

    private StorageRig.Told firstWriteThatWaitsFor(CountDownLatch open) {
        CountDownLatch waiting = new CountDownLatch(1);
        ann.engine().beforeWrite(() -> {
            waiting.countDown();
            waitFor(open);
        });
        StorageRig.Told first = ann.mutate(putting("first", "v"));
        waitFor(waiting);
        return first;
    }

    @Test
    void whatDoesNotFitIntoTheQueueIsRefusedAndTheRestIsWritten() {
        restartWithRoomFor(10, 100_000);
        CountDownLatch open = new CountDownLatch(1);
        StorageRig.Told first = firstWriteThatWaitsFor(open);
        List<StorageRig.Told> queued = new ArrayList<>();
        for (int put = 0; put < 10; put++) {
            queued.add(ann.mutate(putting("key " + put, "v")));
        }
        ann.assertRefuses(putting("one more", "v"), Refusal.Reason.OVERLOADED);
        assertThat(ann.values("first")).isEmpty();
        open.countDown();
        done(first.ended);
        queued.forEach(told -> done(told.ended));
        assertThat(ann.values("key 9")).containsExactly("v");
    }

    @Test
    void manyBytesFillTheQueueTooButALargeValueAloneIsTaken() {
        restartWithRoomFor(1000, 100_000);
        ann.put("large", "x".repeat(200_000));
        CountDownLatch open = new CountDownLatch(1);
        StorageRig.Told first = firstWriteThatWaitsFor(open);
        StorageRig.Told half = ann.mutate(putting("half", "x".repeat(60_000)));
        ann.assertRefuses(putting("rest", "x".repeat(60_000)), Refusal.Reason.OVERLOADED);
        open.countDown();
        done(first.ended);
        done(half.ended);
    }

    private static void waitFor(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aDamagedFileMakesItsRowsDamagedAndNeverAbsent() throws IOException {
        SeededRandom random = new SeededRandom(1);
        // What lies around it is large, so that the damaged row has a block of its own.
        for (int key = 0; key < 30; key++) {
            ann.put("a" + key, Samples.array(random, 5_000));
            ann.put("x" + key, Samples.array(random, 5_000));
        }
        byte[] value = Samples.array(random, 50_000);
        ann.put("cart", value);
        ann.put("zinc box", "figs");
        // A start writes what it finds in the log to a file.
        ann.restart();
        ann.close();
        ann.flipBitIn(Arrays.copyOfRange(value, 25_000, 25_100));
        ann.start();
        assertRefused(ann.storage().call(reading("cart")), Refusal.Reason.DAMAGED);
        ann.assertRefuses(putting("cart", "pears"), Refusal.Reason.DAMAGED);
        assertRefused(ann.storage().call(scanning(99)), Refusal.Reason.DAMAGED);
        assertThat(ann.values("zinc box")).containsExactly("figs");
        ann.put("zinc box", "dates");
        assertThat(ann.fatal).isEmpty();
    }

    @Test
    void aStopUnderLoadAnswersEverybodyAndKeepsWhatItAcknowledged() throws InterruptedException {
        AtomicBoolean stopped = new AtomicBoolean();
        List<StorageRig.Told> told = Collections.synchronizedList(new ArrayList<>());
        CountDownLatch underWay = new CountDownLatch(500);
        LocalStorage storage = ann.storage();
        List<Thread> clients = new ArrayList<>();
        for (int client = 0; client < 3; client++) {
            int number = client;
            clients.add(new Thread(() -> {
                for (int round = 0; !stopped.get(); round++) {
                    StorageRig.Told one = new StorageRig.Told();
                    storage.mutate(putting("key " + number + " " + round, "v"), one);
                    told.add(one);
                    await(storage.call(reading("key " + number + " " + round / 2)));
                    await(storage.call(scanning(3)));
                    underWay.countDown();
                }
            }));
        }
        clients.forEach(Thread::start);
        underWay.await();
        storage.close();
        storage.close();
        stopped.set(true);
        for (Thread client : clients) {
            client.join();
        }
        assertRefused(storage.call(reading("cart")), Refusal.Reason.STOPPING);
        long acknowledged = told.stream()
                .filter(one -> await(one.ended) instanceof Outcome.Done<Confirmation>)
                .count();
        ann.restart();
        long kept = done(ann.storage().call(new Requests.Clocks(Set.of()))).stream()
                .mapToLong(clock -> clock.clock().size())
                .sum();
        assertThat(kept).isEqualTo(acknowledged);
    }
}
