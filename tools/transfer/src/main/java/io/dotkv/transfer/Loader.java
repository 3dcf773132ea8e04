package io.dotkv.transfer;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.input.BadLine;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.LoadReport.Why;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Loads the entries of an input, many at a time. Each is retried as the same write until it is acknowledged or refused,
 * or its timeout is over. Two entries of one key never fly together: the later one of the input is put later.
 *
 * <p>When not one put has been acknowledged for as long as the patience lasts, the load is given up: a cluster that is
 * gone shall not be waited for entry by entry.
 *
 * <p>A load that ends before its input does says from which line to go on: every line before it is loaded, bad or
 * refused.
 *
 * <p>Threading: {@link #load} is called once and blocks; answers arrive on the client's I/O thread. State is guarded by
 * the object.
 */
final class Loader {
    /** An entry in flight takes about three times its line. */
    private static final long MAX_BYTES_IN_FLIGHT = 32 << 20;

    private final LoadSettings settings;
    private final DotKv db;
    private final EntryWriter writer;
    private final ProgressLine watcher;
    private final Map<Bytes, Long> linesInFlight = new HashMap<>();
    private final Tally<Why> failures = new Tally<>();
    private final Map<Integer, Bytes> keyOfDatabase = new TreeMap<>();
    private long bytesInFlight;
    private long startNanos;
    private long loaded;
    private long lastLoadedNanos;
    private long nextLine = 1;
    private long firstLostLine = Long.MAX_VALUE;
    private boolean hasInput = true;
    private boolean stopped;
    private Optional<String> brokenInput = Optional.empty();

    /** @param db retries each call for the patience of the settings */
    Loader(LoadSettings settings, DotKv db, ProgressLine watcher) {
        this.settings = settings;
        this.db = db;
        this.writer = new EntryWriter(db, settings.consistency(), settings.patience());
        this.watcher = watcher;
    }

    /** Loads the input to its end, or until it is stopped or given up. */
    LoadReport load(EntryInput input) throws InterruptedException {
        synchronized (this) {
            startNanos = System.nanoTime();
            lastLoadedNanos = startNanos;
        }
        try {
            Optional<EntryInput.Item> item = input.next();
            while (item.isPresent() && !isStopped()) {
                if (item.get().line().number() >= settings.fromLine()) {
                    take(item.get().line(), item.get().parser());
                }
                progress(input.readBytes());
                item = input.next();
            }
        } catch (IOException broken) {
            breakOff(String.valueOf(broken.getMessage()));
        }
        return finish();
    }

    private void take(Lines.Line line, EntryInput.Parser parser) throws InterruptedException {
        begin(line);
        try {
            if (line.cut()) {
                throw new BadLine("it has more than " + EntryInput.MAX_LINE_BYTES + " bytes");
            }
            Optional<DumpEntry> entry = parser.entry();
            if (entry.isPresent() && settings.database().isPresent()) {
                entry = Optional.of(entry.get().into(settings.database().get()));
            }
            if (entry.isPresent() && settings.isStrict()) {
                entry.get().checkStrict();
            }
            if (entry.isEmpty()) {
                skipped();
            } else if (settings.dryRun()) {
                checked();
            } else if (enter(line, entry.get().key())) {
                write(line, entry.get());
            }
        } catch (BadLine bad) {
            bad(line, bad.why());
        }
    }

    private void write(Lines.Line line, DumpEntry entry) {
        long beganNanos = System.nanoTime();
        var _ = (settings.isStrict() ? writer.writeStrict(entry) : writer.write(entry)).whenComplete((_, thrown) -> {
            if (thrown == null) {
                acknowledged(line, entry);
            } else {
                failed(
                        line,
                        entry,
                        beganNanos,
                        thrown instanceof CompletionException
                                ? Objects.requireNonNullElse(thrown.getCause(), thrown)
                                : thrown);
            }
        });
    }

    private synchronized void begin(Lines.Line line) {
        nextLine = line.number();
    }

    private synchronized void skipped() {
        nextLine++;
    }

    private synchronized void checked() {
        nextLine++;
        loaded++;
    }

    private synchronized void bad(Lines.Line line, String why) {
        nextLine++;
        failures.add(Why.BAD_LINE);
        watcher.failed(line.number(), line.bytes(), why);
    }

    /** Waits until the entry may fly; false when the load is stopped before. */
    private synchronized boolean enter(Lines.Line line, Bytes key) throws InterruptedException {
        while (!stopped
                && (linesInFlight.size() >= settings.inFlight()
                        || bytesInFlight >= MAX_BYTES_IN_FLIGHT
                        || linesInFlight.containsKey(key))) {
            wait();
        }
        if (!stopped) {
            linesInFlight.put(key, line.number());
            bytesInFlight += line.bytes().size();
            nextLine++;
        }
        return !stopped;
    }

    /**
     * Takes no further line, gives the entries in flight so long, and then ends them by closing the client.
     *
     * @return what has become of the load
     */
    LoadReport stop(Duration grace) throws InterruptedException {
        synchronized (this) {
            stopped = true;
            notifyAll();
            long end = System.nanoTime() + grace.toNanos();
            for (long left = grace.toNanos(); !linesInFlight.isEmpty() && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        }
        db.close();
        return report();
    }

    private synchronized boolean isStopped() {
        return stopped;
    }

    private synchronized void breakOff(String why) {
        brokenInput = Optional.of(why);
    }

    private synchronized void progress(long readBytes) {
        watcher.progress(loaded, readBytes);
    }

    private synchronized LoadReport finish() throws InterruptedException {
        hasInput = false;
        while (!linesInFlight.isEmpty()) {
            wait();
        }
        return report();
    }

    private synchronized LoadReport report() {
        long firstInFlight =
                linesInFlight.values().stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE);
        long goOnAt = Math.max(settings.fromLine(), Math.min(nextLine, Math.min(firstInFlight, firstLostLine)));
        return new LoadReport(
                loaded,
                failures.copy(),
                stopped || brokenInput.isPresent() ? goOnAt : 0,
                brokenInput,
                System.nanoTime() - startNanos);
    }

    /** One loaded key of each database that has got some. */
    synchronized List<Bytes> keyOfEachDatabase() {
        return List.copyOf(keyOfDatabase.values());
    }

    private synchronized void acknowledged(Lines.Line line, DumpEntry entry) {
        keyOfDatabase.putIfAbsent(entry.database(), entry.key());
        loaded++;
        lastLoadedNanos = System.nanoTime();
        leave(line, entry);
    }

    /** An entry failed for good. */
    private synchronized void failed(Lines.Line line, DumpEntry entry, long beganNanos, Throwable thrown) {
        int kind = thrown instanceof DotKvException failure ? ExitCode.of(failure) : ExitCode.UNKNOWN_OUTCOME;
        switch (kind) {
            case ExitCode.UNAVAILABLE -> failures.add(Why.NOT_APPLIED);
            case ExitCode.UNKNOWN_OUTCOME -> failures.add(Why.UNKNOWN);
            default -> failures.add(Why.REFUSED);
        }
        watcher.failed(
                line.number(),
                line.bytes(),
                thrown instanceof DotKvException failure
                        ? failure.reason() + ": " + failure.getMessage()
                        : thrown.toString());
        if (kind != ExitCode.REFUSED) {
            firstLostLine = Math.min(firstLostLine, line.number());
            long now = System.nanoTime();
            // The client ends its retries a little before the patience does.
            boolean wasRetriedInVain =
                    kind != ExitCode.INTERNAL && now - lastLoadedNanos >= (now - beganNanos) / 10 * 9;
            stopped |= (hasInput && wasRetriedInVain)
                    || now - lastLoadedNanos >= settings.patience().toNanos();
        }
        leave(line, entry);
    }

    private void leave(Lines.Line line, DumpEntry entry) {
        bytesInFlight -= line.bytes().size();
        linesInFlight.remove(entry.key());
        notifyAll();
    }
}
