package io.dotkv.transfer.redis;

import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.redis.ImportTarget.WholeKey;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * Copies the keys that a source hands over, several at once. A key that cannot be taken is left out, and one whose copy
 * is not confirmed is copied again in a further pass. When the source or the cluster is away, it stops. One thread
 * calls it.
 */
final class Importer implements AutoCloseable {

    /** A batch takes the places of so many keys. */
    private static final int BATCH_PLACES = 4;

    private final Destination destination;
    private final UnfinishedKeys unfinished;
    private final int mostInFlight;
    private final ImportTally tally;
    private final Semaphore places;
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

    /** A scan can return a key twice, and two copies at once would double a list. */
    private final Set<Bytes> inFlight = ConcurrentHashMap.newKeySet();

    private final KeyBatch batch = new KeyBatch();

    /** These three change only while no key is in flight. */
    private ImportTarget target;

    private int sourceDatabase;
    private boolean isRepeating;

    /** Stops the import with the last failure of a copy. */
    private volatile Runnable giveUp = () -> {};

    /**
     * Where an import writes.
     *
     * @param databases for a database of the source, the one that gets its keys
     * @param targets writes into a database
     * @param libraries stores the source of a library
     */
    record Destination(IntUnaryOperator databases, IntFunction<ImportTarget> targets, Consumer<Bytes> libraries) {}

    Importer(Destination destination, UnfinishedKeys unfinished, int mostInFlight, ImportTally tally) {
        this.destination = destination;
        this.unfinished = unfinished;
        this.mostInFlight = mostInFlight;
        this.tally = tally;
        this.places = new Semaphore(mostInFlight);
        this.target = destination.targets.apply(0);
    }

    /** Returns when all keys are copied, or the import has stopped. */
    void copyAll(ImportSource source) throws InterruptedException {
        try {
            if (!tally.isStopped()) {
                source.read(this);
                copyUnfinished(source);
            }
        } catch (SourceException gone) {
            tally.stop(gone.exitCode(), String.valueOf(gone.getMessage()));
        } catch (InterruptedException stopped) {
            tally.stop(ExitCode.INTERRUPTED, "interrupted");
            var _ = workers.shutdownNow();
            throw stopped;
        }
    }

    private void copyUnfinished(ImportSource source) throws InterruptedException {
        while (true) {
            awaitKeysInFlight();
            SetMultimap<Integer, Bytes> keys = unfinished.take();
            if (keys.isEmpty() || tally.isStopped()) {
                return;
            } else if (unfinished.isStuck()) {
                giveUp.run();
                return;
            }
            tally.say("copying " + DisplayText.count(keys.size(), "key", "keys")
                    + " again, whose writes were not confirmed.");
            Thread.sleep(UnfinishedKeys.PAUSE);
            isRepeating = true;
            source.readAgain(keys, this);
        }
    }

    private void awaitKeysInFlight() throws InterruptedException {
        sendBatch();
        places.acquire(mostInFlight);
        places.release(mostInFlight);
    }

    /** Waits for the keys in flight. The next keys are of this database of the source. */
    void select(int database) throws InterruptedException {
        awaitKeysInFlight();
        int into = destination.databases.applyAsInt(database);
        target = destination.targets.apply(into);
        sourceDatabase = database;
        tally.begin(into);
    }

    boolean isStopped() {
        return tally.isStopped();
    }

    void showProgress() {
        tally.showProgress();
    }

    /**
     * Waits until another key may be in flight, and hands it to a worker.
     *
     * @param open runs on the worker. It gives nothing if the key is gone, and throws as {@link SourceKey#next} does
     * @param ended runs once, when the key no longer needs the source, also if it was never opened
     */
    void begin(Bytes name, Supplier<Optional<SourceKey>> open, Runnable ended) throws InterruptedException {
        if (tally.isStopped() || !inFlight.add(name)) {
            ended.run();
            return;
        }
        places.acquire();
        work(() -> guard(List.of(name), () -> open.get().ifPresentOrElse(this::copy, () -> vanished(name))), () -> {
            inFlight.remove(name);
            ended.run();
            places.release();
        });
    }

    /** Hands a copy to a worker, which then runs {@code ended} in any case. */
    private void work(Runnable copy, Runnable ended) {
        workers.execute(() -> {
            try {
                copy.run();
            } finally {
                ended.run();
            }
        });
    }

    /**
     * Takes a key whose one page is in memory, and has no further ones. It is written in one step, together with the
     * next keys.
     */
    void addWhole(SourceKey key, List<SourceItem> page) {
        if (page.isEmpty()) {
            vanished(key.name());
            return;
        }
        if (key.kind() == StoredKind.LIST) {
            // The rest of a batch is sent under a new request id, which after a fault could double a list's elements.
            send(List.of(new WholeKey(key, page)));
            return;
        }
        batch.add(new WholeKey(key, page));
        if (!target.takesBatches() || batch.isFull()) {
            sendBatch();
        }
    }

    private void sendBatch() {
        send(batch.take());
    }

    private void send(List<WholeKey> keys) {
        if (keys.isEmpty() || tally.isStopped()) {
            return;
        }
        int taken = Math.min(mostInFlight, keys.size() == 1 ? 1 : BATCH_PLACES);
        places.acquireUninterruptibly(taken);
        work(() -> write(keys), () -> places.release(taken));
    }

    private void write(List<WholeKey> keys) {
        Deque<WholeKey> left = new ArrayDeque<>(keys);
        guard(Iterables.transform(left, whole -> whole.key().name()), () -> {
            while (!left.isEmpty() && !tally.isStopped()) {
                target.replaceAll(List.copyOf(left)).forEach(isReplaced -> finish(left.removeFirst(), isReplaced));
            }
        });
    }

    private void finish(WholeKey whole, boolean isReplaced) {
        SourceKey key = whole.key();
        if (isReplaced) {
            tally.elements(key.kind() == StoredKind.STRING ? 0 : key.elementsIn(whole.page()));
            imported(key, whole.page());
        } else if (!tally.isStopped()) {
            guard(List.of(key.name()), () -> replace(key, whole.page()));
        }
    }

    /** Stores a library of functions. One that the cluster refuses is left out. */
    void addLibrary(String name, Bytes source) {
        try {
            if (!tally.isStopped()) {
                destination.libraries.accept(source);
                tally.libraryImported();
            }
        } catch (RefusedException refused) {
            tally.missing("the library " + name + " was not imported: " + refused.getMessage());
        } catch (DotKvException failure) {
            tally.stop(ExitCode.of(failure), String.valueOf(failure.getMessage()));
        }
    }

    /** A key of the source has expired or was deleted. An earlier pass may have written a part of it. */
    void vanished(Bytes name) {
        guard(List.of(name), () -> {
            if (isRepeating) {
                target.discard(name);
            }
            tally.vanished();
        });
    }

    /** A key of the source cannot be taken. */
    void skip(Bytes name, NotImported why) {
        if (!tally.isStopped()) {
            tally.skipped(name, why.why(), String.valueOf(why.getMessage()));
        }
    }

    /** Something other than a single key cannot be taken, which the exit code tells. */
    void missing(String sentence) {
        tally.missing(sentence);
    }

    void say(String sentence) {
        tally.say(sentence);
    }

    /** @param names of the keys that a failure concerns, which are looked at after that failure */
    private void guard(Iterable<Bytes> names, Runnable copy) {
        long beganNanos = unfinished.nowNanos();
        try {
            copy.run();
        } catch (NotImported left) {
            names.forEach(name -> tally.skipped(name, left.why(), String.valueOf(left.getMessage())));
        } catch (SourceException gone) {
            tally.stop(gone.exitCode(), String.valueOf(gone.getMessage()));
        } catch (RefusedException refusal) {
            names.forEach(name -> refused(name, refusal));
        } catch (DotKvException failure) {
            postpone(names, beganNanos, ExitCode.of(failure), failure);
        } catch (ImportTarget.DisturbedCopy failure) {
            postpone(names, beganNanos, ExitCode.UNAVAILABLE, failure);
        } catch (OutOfMemoryError _) {
            tally.stop(ExitCode.INTERNAL, "too many large values were read at once; lower --in-flight");
        } catch (RuntimeException defect) {
            tally.stop(ExitCode.INTERNAL, "internal error: " + defect);
        }
    }

    private void copy(SourceKey key) {
        try (key) {
            List<SourceItem> first = key.next();
            if (first.isEmpty()) {
                vanished(key.name());
            } else {
                replace(key, first);
            }
        }
    }

    private void replace(SourceKey key, List<SourceItem> first) {
        AtomicLong counted = new AtomicLong();
        try {
            target.replace(key, first, elements -> {
                counted.addAndGet(elements);
                written(elements);
            });
        } catch (RuntimeException failure) {
            tally.elements(-counted.get());
            throw failure;
        }
        imported(key, first);
    }

    private void imported(SourceKey key, List<SourceItem> first) {
        unfinished.written();
        tally.imported(key, first);
    }

    /** A large collection does not go on after the import has stopped. */
    private void written(int elements) {
        unfinished.written();
        tally.elements(elements);
        if (tally.isStopped()) {
            throw new SourceException(ExitCode.UNAVAILABLE, "the import has stopped");
        }
    }

    private void refused(Bytes name, RefusedException refusal) {
        String sentence = String.valueOf(refusal.getMessage());
        if (refusal.code() == ErrorCode.UNAUTHENTICATED || Compatibility.needsUpgrade(refusal)) {
            tally.stop(ExitCode.REFUSED, sentence);
        } else {
            tally.skipped(name, NotImported.Why.REFUSED, sentence);
        }
    }

    private void postpone(Iterable<Bytes> names, long beganNanos, int exitCode, RuntimeException failure) {
        Runnable stop = () -> tally.stop(exitCode, String.valueOf(failure.getMessage()));
        giveUp = stop;
        for (Bytes name : names) {
            if (!unfinished.add(sourceDatabase, name, beganNanos) || tally.isStopped()) {
                stop.run();
            }
        }
    }

    /** Waits for the keys in flight. */
    @Override
    public void close() {
        workers.close();
    }
}
