package io.dotkv.transfer.redis;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.redis.ImportTarget.WholeKey;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;

/**
 * Copies the keys that a source hands over, several at once. A key that cannot be taken is left out. When the source or
 * the cluster is away, it stops. One thread calls it.
 */
final class Importer implements AutoCloseable {

    /** A batch takes the places of so many keys. */
    private static final int BATCH_PLACES = 4;

    private final Consumer<Bytes> libraries;
    private final IntUnaryOperator databases;
    private final IntFunction<ImportTarget> targets;
    private final int mostInFlight;
    private final ImportTally tally;
    private final Semaphore places;
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

    /** A scan can return a key twice, and two copies at once would double a list. */
    private final Set<Bytes> inFlight = ConcurrentHashMap.newKeySet();

    /** Changes only while no key is in flight. */
    private ImportTarget target;

    private final KeyBatch batch = new KeyBatch();

    /**
     * @param databases for a database of the source, the one that gets its keys
     * @param targets writes into a database
     * @param libraries stores the source of a library
     */
    Importer(
            IntUnaryOperator databases,
            IntFunction<ImportTarget> targets,
            Consumer<Bytes> libraries,
            int mostInFlight,
            ImportTally tally) {
        this.libraries = libraries;
        this.databases = databases;
        this.targets = targets;
        this.mostInFlight = mostInFlight;
        this.tally = tally;
        this.places = new Semaphore(mostInFlight);
        this.target = targets.apply(0);
    }

    /** Returns when all keys have begun, or the import has stopped. */
    void copyAll(ImportSource source) throws InterruptedException {
        try {
            if (!tally.isStopped()) {
                source.read(this);
                sendBatch();
            }
        } catch (SourceException gone) {
            tally.stop(gone.exitCode(), String.valueOf(gone.getMessage()));
        } catch (InterruptedException stopped) {
            tally.stop(ExitCode.INTERRUPTED, "interrupted");
            var _ = workers.shutdownNow();
            throw stopped;
        }
    }

    /** Waits for the keys in flight. The next keys are of this database of the source. */
    void select(int database) throws InterruptedException {
        sendBatch();
        places.acquire(mostInFlight);
        places.release(mostInFlight);
        int into = databases.applyAsInt(database);
        target = targets.apply(into);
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
        work(name, () -> open.get().ifPresentOrElse(this::copy, tally::vanished), () -> {
            inFlight.remove(name);
            ended.run();
            places.release();
        });
    }

    /** Hands a copy to a worker, which then runs {@code ended} in any case. */
    private void work(Bytes name, Runnable copy, Runnable ended) {
        workers.execute(() -> {
            try {
                guard(name, copy);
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
            tally.vanished();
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
        work(keys.getFirst().key().name(), () -> write(keys), () -> places.release(taken));
    }

    private void write(List<WholeKey> keys) {
        for (int done = 0; done < keys.size() && !tally.isStopped(); ) {
            for (boolean isReplaced : target.replaceAll(keys.subList(done, keys.size()))) {
                WholeKey whole = keys.get(done++);
                SourceKey key = whole.key();
                if (isReplaced) {
                    tally.elements(key.kind() == StoredKind.STRING ? 0 : key.elementsIn(whole.page()));
                    tally.imported(key.name(), key.kind());
                } else if (!tally.isStopped()) {
                    guard(key.name(), () -> replace(key, whole.page()));
                }
            }
        }
    }

    /** Stores a library of functions. One that the cluster refuses is left out. */
    void addLibrary(String name, Bytes source) {
        try {
            if (!tally.isStopped()) {
                libraries.accept(source);
                tally.libraryImported();
            }
        } catch (RefusedException refused) {
            tally.missing("the library " + name + " was not imported: " + refused.getMessage());
        } catch (DotKvException failure) {
            tally.stop(ExitCode.of(failure), String.valueOf(failure.getMessage()));
        }
    }

    /** A key of the source has expired. */
    void vanished() {
        tally.vanished();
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

    private void guard(Bytes name, Runnable copy) {
        try {
            copy.run();
        } catch (NotImported left) {
            tally.skipped(name, left.why(), String.valueOf(left.getMessage()));
        } catch (SourceException gone) {
            tally.stop(gone.exitCode(), String.valueOf(gone.getMessage()));
        } catch (DotKvException failure) {
            failed(name, failure);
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
                tally.vanished();
            } else {
                replace(key, first);
            }
        }
    }

    private void replace(SourceKey key, List<SourceItem> first) {
        target.replace(key, first, this::written);
        tally.imported(key.name(), key.kind());
    }

    /** A large collection does not go on after the import has stopped. */
    private void written(int elements) {
        tally.elements(elements);
        if (tally.isStopped()) {
            throw new SourceException(ExitCode.UNAVAILABLE, "the import has stopped");
        }
    }

    private void failed(Bytes name, DotKvException failure) {
        String sentence = String.valueOf(failure.getMessage());
        boolean isOfAllKeys = failure.code() == ErrorCode.UNAUTHENTICATED || Compatibility.needsUpgrade(failure);
        if (failure instanceof RefusedException && !isOfAllKeys) {
            tally.skipped(name, NotImported.Why.REFUSED, sentence);
        } else {
            tally.stop(ExitCode.of(failure), sentence);
        }
    }

    /** Waits for the keys in flight. */
    @Override
    public void close() {
        workers.close();
    }
}
