package io.dotkv.engine.log;

import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Fills the index from hint files. The caller merges the hints, while another thread indexes the batch before. */
final class IndexLoader {
    private static final int BATCH_KEYS = 2048;

    /** At most what the index takes for a key beyond the key itself. */
    private static final int INDEX_BYTES_PER_KEY = 60;

    private final List<HintFile> hints;
    private final Engine index;
    private final Executor indexer;

    private CompletableFuture<?> indexed = CompletableFuture.completedFuture(true);

    IndexLoader(List<HintFile> hints, Engine index, Executor indexer) {
        this.hints = hints;
        this.index = index;
        this.indexer = indexer;
    }

    /** @param onKey is told of each live key, on the caller's thread */
    void run(Consumer<SegmentRecord> onKey) throws IOException {
        LiveKeys keys = new LiveKeys(hints);
        List<SegmentRecord> batch = new ArrayList<>(BATCH_KEYS);
        for (SegmentRecord hint = keys.next(); hint != null; hint = keys.next()) {
            onKey.accept(hint);
            batch.add(hint);
            if (batch.size() == BATCH_KEYS) {
                handOver(batch);
                batch = new ArrayList<>(BATCH_KEYS);
            }
        }
        handOver(batch);
        awaitIndexed();
    }

    private void handOver(List<SegmentRecord> batch) throws IOException {
        awaitIndexed();
        Engine.Batch puts = Engine.Batch.sorted(
                to -> batch.forEach(hint -> to.put(hint.key(), hint.location().encode())));
        indexed = CompletableFuture.runAsync(() -> index.write(puts, false), indexer);
    }

    private void awaitIndexed() throws IOException {
        try {
            var _ = indexed.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof EngineException full) {
                throw doesNotFit(full);
            }
            throw failed;
        }
    }

    private EngineException doesNotFit(EngineException cause) throws IOException {
        long keys = 0;
        long bytes = 0;
        LiveKeys all = new LiveKeys(hints);
        for (SegmentRecord hint = all.next(); hint != null; hint = all.next()) {
            keys++;
            bytes += hint.key().length + INDEX_BYTES_PER_KEY;
        }
        return new EngineException(
                "the index of its " + keys + " keys does not fit into memory. It needs about " + ((bytes >> 20) + 1)
                        + " MiB: start the node with --block-cache-mib "
                        + ((LogProvider.blockCacheBytesFor(bytes) >> 20) + 1)
                        + ", and raise --memory-mib by as much if it is set",
                cause);
    }
}
