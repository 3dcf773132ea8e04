package io.dotkv.transfer.redis;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;

/**
 * Scans the source, and copies as many keys at once as it has connections. A key that cannot be taken is left out. When
 * the source or the cluster is away, it stops.
 */
final class Importer implements AutoCloseable {

    private static final int SCAN_COUNT = 1_000;

    private final ImportTarget target;
    private final ImportTally tally;
    private final BlockingDeque<SourceConnection> idle;
    private final Semaphore turnOfLargeValues = new Semaphore(1);
    private final ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();

    /** A scan can return a key twice, and two copies at once would double a list. */
    private final Set<Bytes> inFlight = ConcurrentHashMap.newKeySet();

    Importer(List<SourceConnection> connections, ImportTarget target, ImportTally tally) {
        this.target = target;
        this.tally = tally;
        this.idle = new LinkedBlockingDeque<>(connections);
    }

    /** Returns when all keys that match have begun, or the import has stopped. */
    void scan(SourceConnection source, String pattern) throws InterruptedException {
        String cursor = "0";
        try {
            do {
                Map.Entry<String, List<Bytes>> page =
                        SourceConnection.page(source.call("SCAN", cursor, "MATCH", pattern, "COUNT", SCAN_COUNT));
                for (Bytes key : page.getValue()) {
                    begin(key);
                }
                cursor = page.getKey();
                tally.showProgress();
            } while (!cursor.equals("0") && !tally.isStopped());
        } catch (NotImported refused) {
            tally.stop(ExitCode.REFUSED, "the keys cannot be listed, " + refused.getMessage());
        } catch (SourceException gone) {
            tally.stop(gone.exitCode(), String.valueOf(gone.getMessage()));
        } catch (InterruptedException stopped) {
            tally.stop(ExitCode.INTERRUPTED, "interrupted");
            var _ = workers.shutdownNow();
            throw stopped;
        }
    }

    private void begin(Bytes key) throws InterruptedException {
        if (tally.isStopped() || !inFlight.add(key)) {
            return;
        }
        SourceConnection source = idle.takeFirst();
        workers.execute(() -> {
            try {
                copy(source, key);
            } finally {
                inFlight.remove(key);
                idle.addFirst(source);
            }
        });
    }

    private void copy(SourceConnection source, Bytes name) {
        try {
            SourceKey.open(source, turnOfLargeValues, name).ifPresentOrElse(this::copy, tally::vanished);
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
                target.replace(key, first, this::written);
                tally.imported(key.name(), key.kind());
            }
        }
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
        idle.forEach(SourceConnection::close);
    }
}
