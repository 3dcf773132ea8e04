package io.dotkv.cli.keys;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.collect.Maps;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.option.WriteOptions;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.DeleteOptions;
import io.dotkv.client.keys.GetOptions;
import io.dotkv.client.keys.KeyEntry;
import io.dotkv.client.keys.KeyResult;
import io.dotkv.client.keys.PutOptions;
import io.dotkv.client.keys.Scan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Runs one command for several keys, batch after batch. Each method returns the exit code. */
public final class ManyKeys {
    private static final int BATCH_KEYS = 100;
    private static final int BATCH_BYTES = 1 << 20;

    /** Leaves room for the number of a key in the 64 characters of a request id. */
    private static final int MAX_REQUEST_ID = 56;

    private final Console console;
    private final CallOptions options;
    private final BatchOutput output;

    public ManyKeys(Console console, CallOptions options) {
        this.console = console;
        this.options = options;
        this.output = new BatchOutput(console, options.form());
    }

    /** Shows at most {@code room} characters of each value. */
    public int get(List<BatchItem> items, GetOptions asked, int room) {
        return run(
                items,
                (db, batch) -> options.keys(db).getMany(batch.keySet(), _ -> asked),
                (key, result) -> output.read(key, result, result.answeredBy(), room));
    }

    /** The same for all keys with a prefix that have a plain value. */
    public int getPrefix(Bytes prefix, int room) {
        long keys = 0;
        try (DotKv db = options.open()) {
            for (var pages = PageCursor.of(Scan.prefix(prefix), Scan::after, options.keys(db)::page);
                    pages.hasNext(); ) {
                for (KeyEntry<Bytes, Bytes> entry : pages.next()) {
                    if (entry.isFound()) {
                        keys++;
                        output.read(entry.key(), entry, List.of(), room);
                    }
                }
                output.flush();
            }
            if (keys == 0) {
                console.say("no key with this prefix has a plain value.");
                return ExitCode.NOT_FOUND;
            }
            return output.end(db, keys);
        }
    }

    public int put(List<BatchItem> items, PutOptions asked, WriteOptions write) {
        return write(
                items,
                write,
                (db, batch) -> options.keys(db, write)
                        .putMany(
                                Maps.transformValues(
                                        batch, index -> items.get(index).value()),
                                key -> write.named("/" + batch.get(key), asked::withRequestId, asked::asRetryOf)),
                output::put);
    }

    public int delete(List<BatchItem> items, WriteOptions write) {
        return write(
                items,
                write,
                (db, batch) -> options.keys(db, write)
                        .deleteMany(
                                batch.keySet(),
                                key -> write.named(
                                        "/" + batch.get(key),
                                        DeleteOptions.DEFAULT::withRequestId,
                                        DeleteOptions.DEFAULT::asRetryOf)),
                output::deleted);
    }

    /** Sends one batch. */
    private interface Sender<R> {
        /** @param batch its keys in order, each with its index among all items */
        List<KeyResult<Bytes, R>> send(DotKv db, Map<Bytes, Integer> batch);
    }

    private <R> int write(List<BatchItem> items, WriteOptions write, Sender<R> sender, BiConsumer<Bytes, R> show) {
        String id = write.requestId();
        refuse(
                id.length() > MAX_REQUEST_ID,
                "--request-id has up to " + MAX_REQUEST_ID + " characters for several keys");
        try {
            return run(
                    items,
                    (db, batch) -> sender.send(write.isRetried() ? db.withRetry(Retry.ROUNDS) : db, batch),
                    show);
        } catch (UnknownOutcomeException failure) {
            console.say("to resolve unknown outcomes, repeat the same command with " + write.forRepetition() + ".");
            throw failure;
        }
    }

    private <R> int run(List<BatchItem> items, Sender<R> sender, BiConsumer<Bytes, R> show) {
        try (DotKv db = options.open()) {
            int next = 0;
            boolean isAvailable = true;
            while (next < items.size() && isAvailable) {
                isAvailable = false;
                for (KeyResult<Bytes, R> result : sender.send(db, batch(items, next))) {
                    next++;
                    result.failure()
                            .ifPresentOrElse(
                                    failure -> output.failed(result.key(), failure),
                                    () -> show.accept(result.key(), result.get()));
                    isAvailable |= result.failure()
                            .map(RefusedException.class::isInstance)
                            .orElse(true);
                }
                output.flush();
            }
            return output.end(db, items.size());
        }
    }

    /** A batch ends before a key that it already has, because its operations have no order. */
    private static Map<Bytes, Integer> batch(List<BatchItem> items, int first) {
        Map<Bytes, Integer> batch = new LinkedHashMap<>();
        long bytes = 0;
        int index = first;
        while (index < items.size()
                && batch.size() < BATCH_KEYS
                && bytes < BATCH_BYTES
                && batch.putIfAbsent(items.get(index).key(), index) == null) {
            bytes += items.get(index++).value().size();
        }
        return batch;
    }
}
