package io.dotkv.cli.keys;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.keys.AsyncKeys;
import io.dotkv.client.keys.DeleteResult;
import io.dotkv.client.keys.KeyEntry;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.Scan;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Deletes all keys that begin with a prefix, as a scan shows them: of a key with plain values only exactly those that
 * the scan saw, so that what is written meanwhile stays; of a key with data types everything.
 */
record PrefixDeletion(Console console, Keys<Bytes, Bytes> keys, Bytes prefix) {
    private static final int AT_ONCE = 16;

    /** Asks the person; whether all shall go. */
    boolean isConfirmed() throws IOException {
        long count = count();
        String which = prefix.isEmpty() ? "" : " that begin with " + DisplayText.line(prefix);
        console.err().print("Delete " + DisplayText.count(count, "key", "keys") + which + "? Write yes: ");
        console.err().flush();
        StringBuilder answer = new StringBuilder();
        for (int next = console.in().read();
                next >= 0 && next != '\n';
                next = console.in().read()) {
            answer.append((char) next);
        }
        return answer.toString().strip().equals("yes");
    }

    /** Prints what would be deleted. */
    void preview(Output form) {
        String total = switch (form) {
            case JSON -> Json.of(Map.of("wouldDelete", count()));
            case RAW -> Long.toString(count());
            case TABLE -> "would delete  " + DisplayText.count(list(), "key", "keys");
        };
        console.out().println(total);
    }

    private long list() {
        long listed = 0;
        for (Iterator<Bytes> all = keys.scanKeys(Scan.prefix(prefix)).iterator(); all.hasNext(); listed++) {
            console.out().println(DisplayText.line(all.next()));
        }
        return listed;
    }

    private long count() {
        try (Progress progress = new Progress(console)) {
            return keys.count(Scan.prefix(prefix), counted -> {
                progress.keys(counted, "counted");
                return true;
            });
        }
    }

    /**
     * How many keys were deleted; says how many there were when it ends before its time.
     *
     * @param retried makes the deletes
     */
    long run(AsyncKeys<Bytes, Bytes> retried) throws InterruptedException {
        long deleted = 0;
        Deque<CompletableFuture<DeleteResult>> inFlight = new ArrayDeque<>();
        try (Progress progress = new Progress(console)) {
            for (var pages = PageCursor.of(Scan.prefix(prefix), Scan::after, keys::page); pages.hasNext(); ) {
                Iterator<KeyEntry<Bytes, Bytes>> page = pages.next().iterator();
                while (page.hasNext() || !inFlight.isEmpty()) {
                    if (page.hasNext() && inFlight.size() < AT_ONCE) {
                        inFlight.add(delete(retried, page.next()).toCompletableFuture());
                    } else {
                        inFlight.getFirst().get();
                        var _ = inFlight.removeFirst();
                        deleted++;
                    }
                }
                progress.keys(deleted, "deleted");
            }
            return deleted;
        } catch (ExecutionException failed) {
            throw toldBy(failed, deleted);
        } finally {
            inFlight.forEach(deletion -> deletion.cancel(false));
        }
    }

    private static CompletionStage<DeleteResult> delete(AsyncKeys<Bytes, Bytes> keys, KeyEntry<Bytes, Bytes> entry) {
        return entry.types().isEmpty() ? keys.delete(entry.key(), entry.context()) : keys.delete(entry.key());
    }

    private DotKvException toldBy(ExecutionException failed, long deleted) {
        if (failed.getCause() instanceof DotKvException failure) {
            console.say("it stopped before all keys were deleted; at least "
                    + DisplayText.count(deleted, "key is", "keys are")
                    + " gone. Repeat the command to delete the rest.");
            return failure;
        }
        throw new IllegalStateException(failed);
    }
}
