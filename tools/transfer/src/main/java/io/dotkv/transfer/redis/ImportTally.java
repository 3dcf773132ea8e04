package io.dotkv.transfer.redis;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.Tally;
import io.dotkv.transfer.TransferReport;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Counts what becomes of the keys, and shows it. Each key that is left out gets a line at once. Any thread. */
final class ImportTally {

    private static final int MOST_LISTED = 1_000;

    private final Console console;
    private final Progress progress;
    private final long expectedKeys;
    private final long startNanos = System.nanoTime();
    private final Tally<StoredKind> imported = new Tally<>();
    private final Tally<NotImported.Why> skipped = new Tally<>();
    private final List<Map<String, Object>> listed = new ArrayList<>();
    private final Map<Integer, ImportedKeys> databases = new TreeMap<>();
    private final List<String> missing = new ArrayList<>();
    private long libraries;
    private long elements;
    private long vanished;
    private long evicted;
    private int database;
    private int stoppedWith = ExitCode.OK;

    /** @param expectedKeys 0 if that is not known */
    ImportTally(Console console, long expectedKeys) {
        this.console = console;
        this.progress = new Progress(console);
        this.expectedKeys = expectedKeys;
    }

    /** The next keys go to this database. */
    synchronized void begin(int number) {
        database = number;
    }

    /** Those of each database that has got some. Call it when no key is in flight. */
    synchronized List<ImportedKeys> importedKeys() {
        return List.copyOf(databases.values());
    }

    /** @param first the first page of the key */
    synchronized void imported(SourceKey key, List<SourceItem> first) {
        databases
                .computeIfAbsent(database, number -> new ImportedKeys(number, key.name()))
                .add(key, first);
        imported.add(key.kind());
        showProgress();
    }

    synchronized void elements(long count) {
        elements += count;
        showProgress();
    }

    /** A key has expired or was deleted since the scan found it. */
    synchronized void vanished() {
        vanished++;
    }

    synchronized void skipped(Bytes key, NotImported.Why why, String sentence) {
        skipped.add(why);
        progress.say("key " + DisplayText.line(key) + " was not imported"
                + (database == 0 ? "" : " into database " + database) + ": " + sentence);
        if (listed.size() < MOST_LISTED) {
            Map<String, Object> entry = new LinkedHashMap<>();
            key.text().ifPresentOrElse(text -> entry.put("key", text), () -> entry.put("rawKey", key));
            if (database != 0) {
                entry.put("database", database);
            }
            entry.put("reason", why);
            entry.put("message", sentence);
            listed.add(entry);
        }
    }

    /** A cache has evicted about so many of the imported keys. */
    synchronized void evicted(int cache, long keys) {
        evicted += keys;
        missing("database " + cache + " is a cache that is too small for the import, and has evicted about "
                + DisplayText.count(keys, "imported key", "imported keys")
                + ". Give it the maxmemory that dotkv precheck prints, and import again");
    }

    synchronized void libraryImported() {
        libraries++;
    }

    synchronized void say(String sentence) {
        progress.say(sentence);
    }

    /** Something other than a single key is left out. The import goes on. */
    synchronized void missing(String sentence) {
        progress.say(sentence.replaceFirst("(?<![.?])$", "."));
        missing.add(sentence);
    }

    /** The import cannot go on. The first reason is told; an unknown outcome always decides the exit code. */
    synchronized void stop(int exitCode, String sentence) {
        if (stoppedWith == ExitCode.OK) {
            progress.say(sentence.replaceFirst("(?<![.?])$", ".") + " The import is incomplete: run it again.");
        }
        stoppedWith = stoppedWith == ExitCode.OK || exitCode == ExitCode.UNKNOWN_OUTCOME ? exitCode : stoppedWith;
    }

    /** The import cannot begin. */
    synchronized void refuse(int exitCode, String sentence) {
        progress.say(sentence.replaceFirst("(?<![.?])$", ".") + " Nothing was imported.");
        stoppedWith = exitCode;
    }

    synchronized boolean isStopped() {
        return stoppedWith != ExitCode.OK;
    }

    synchronized void showProgress() {
        if (progress.isDue()) {
            long done = imported.total() + skipped.total() + vanished;
            progress.show(
                    done,
                    expectedKeys,
                    TransferReport.percent(done, expectedKeys)
                            + String.format(Locale.ROOT, "%,d imported, %,d elements", imported.total(), elements)
                            + (skipped.total() == 0 ? "" : ", " + DisplayText.number(skipped.total()) + " skipped"));
        }
    }

    /** Prints the result, and returns the exit code. */
    synchronized int finish(Output form) {
        progress.close();
        TransferReport report = new TransferReport(imported.total())
                .field("complete", !isStopped() && missing.isEmpty())
                .count("imported", "imported", imported.total())
                .parts("importedByKind", imported)
                .count("elements", "elements", elements)
                .count("vanished", "vanished", vanished)
                .count("skipped", "skipped", skipped.total())
                .parts("skippedByReason", skipped)
                .field("skippedKeys", listed)
                .field("missing", missing);
        report.countIfAny("evicted", "evicted", evicted)
                .countIfAny("libraries", "libraries", libraries)
                .time(System.nanoTime() - startNanos)
                .print(console, form);
        return isStopped() || (skipped.total() == 0 && missing.isEmpty()) ? stoppedWith : ExitCode.REFUSED;
    }
}
