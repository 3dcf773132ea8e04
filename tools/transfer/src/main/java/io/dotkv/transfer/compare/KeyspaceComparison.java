package io.dotkv.transfer.compare;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.Primaries;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the keys to compare, and hands them to workers in batches. One thread calls it. */
final class KeyspaceComparison implements AutoCloseable {

    private static final int BATCH_KEYS = 200;

    private final Primaries source;
    private final Primaries target;
    private final CompareSettings settings;
    private final CompareTally tally;
    private final Semaphore places;
    private final Map<DatabasePair, Deque<KeyComparison>> idle = new HashMap<>();
    private final AtomicReference<@Nullable RuntimeException> failure = new AtomicReference<>();
    private final KeySet streamsWithGroups = new KeySet();

    /** What is done with the keys that differ. */
    record Treatment(Repair repair, Consumer<Difference> left) {}

    enum Repair {
        NONE,
        /** A key that was copied is compared again at once. */
        VERIFIED,
        /** Only the keys that could not be copied are compared again. */
        UNVERIFIED
    }

    /** Work of the scanning thread between two pages. */
    interface Interlude {
        void run() throws InterruptedException;
    }

    KeyspaceComparison(Primaries source, Primaries target, CompareSettings settings, CompareTally tally) {
        this.source = source;
        this.target = target;
        this.settings = settings;
        this.tally = tally;
        this.places = new Semaphore(settings.workers());
    }

    /** The databases that have keys now, at either side. */
    List<DatabasePair> databases() throws InterruptedException {
        if (settings.only().isPresent()) {
            return List.of(settings.only().get());
        }
        SortedSet<Integer> numbers = source.databases();
        numbers.addAll(target.databases());
        return numbers.stream().map(number -> new DatabasePair(number, number)).toList();
    }

    /** The streams with groups that were found equal. */
    KeySet streamsWithGroups() {
        return streamsWithGroups;
    }

    /** Compares the keys of the source, and then looks for keys that only the target has. */
    void compareAll(DatabasePair pair, Treatment treatment, Interlude interlude) throws InterruptedException {
        var _ = source.scan(pair.source(), settings.pattern(), keys -> {
            for (List<Bytes> batch : Lists.partition(keys, batchSize(keys))) {
                begin(pair, treatment, worker -> {
                    List<Difference> found = worker.compare(batch);
                    tally.compared(batch.size());
                    return found;
                });
            }
            interlude.run();
            return true;
        });
        awaitWorkers();
        var _ = target.scan(pair.target(), settings.pattern(), keys -> {
            begin(pair, treatment, worker -> worker.compare(worker.absentAtSource(keys)));
            tally.listed(keys.size());
            interlude.run();
            return true;
        });
        awaitWorkers();
    }

    void compare(DatabasePair pair, Collection<Bytes> keys, Treatment treatment) throws InterruptedException {
        for (List<Bytes> batch : Iterables.partition(keys, batchSize(keys))) {
            begin(pair, treatment, worker -> worker.compare(batch));
        }
        awaitWorkers();
    }

    private int batchSize(Collection<Bytes> keys) {
        return Math.clamp(Math.ceilDiv(keys.size(), settings.workers()), 1, BATCH_KEYS);
    }

    private void begin(DatabasePair pair, Treatment treatment, Function<KeyComparison, List<Difference>> task)
            throws InterruptedException {
        requireNoFailure();
        Deque<KeyComparison> workers = idle.computeIfAbsent(pair, _ -> new ConcurrentLinkedDeque<>());
        places.acquire();
        KeyComparison worker = workers.isEmpty() ? newWorker(pair) : workers.removeFirst();
        Thread.startVirtualThread(() -> {
            try {
                List<Difference> found = task.apply(worker);
                List<Difference> left = treatment.repair == Repair.NONE
                        ? found
                        : worker.repair(found, treatment.repair == Repair.VERIFIED);
                tally.repaired(found.size() - left.size());
                left.forEach(treatment.left);
            } catch (RuntimeException failed) {
                failure.compareAndSet(null, failed);
            } catch (OutOfMemoryError full) {
                failure.compareAndSet(null, new IllegalStateException("out of memory; lower --in-flight", full));
            } finally {
                workers.addFirst(worker);
                places.release();
            }
        });
    }

    private KeyComparison newWorker(DatabasePair pair) {
        return new KeyComparison(
                new Side(source, pair.source()),
                new Side(target, pair.target()),
                settings.toleranceMillis(),
                streamsWithGroups::add);
    }

    private void awaitWorkers() throws InterruptedException {
        places.acquire(settings.workers());
        places.release(settings.workers());
        requireNoFailure();
    }

    private void requireNoFailure() {
        RuntimeException failed = failure.get();
        if (failed != null) {
            throw failed;
        }
    }

    /** Waits for the workers, so that no repair outlives the command. */
    @Override
    public void close() {
        places.acquireUninterruptibly(settings.workers());
        idle.values().forEach(workers -> workers.forEach(KeyComparison::close));
    }
}
