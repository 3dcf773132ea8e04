package io.dotkv.transfer.redis;

import com.google.common.base.Suppliers;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DatabaseCodec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A running Redis or Valkey. Its primaries are scanned in turn, and each key in flight has a connection of its own.
 */
final class LiveSource implements ImportSource {

    private static final Pattern LIBRARIES = Pattern.compile("(?m)^number_of_libraries:[1-9]");

    private final RedisAddress url;
    private final ImportScope scope;
    private final Supplier<Primaries> primaries;
    private final SortedSet<Integer> databases = new TreeSet<>();
    private final BlockingDeque<SourceConnection> idle = new LinkedBlockingDeque<>();
    private final Semaphore turnOfLargeValues = new Semaphore(1);

    LiveSource(RedisAddress url, ImportScope scope) {
        this.url = url;
        this.scope = scope;
        this.primaries = Suppliers.memoize(() -> Primaries.find(url));
        databases.add(url.database());
    }

    @Override
    public long survey() throws InterruptedException {
        Optional<SortedMap<Integer, Long>> counts = primaries.get().keyCounts();
        if (scope.allDatabases() && counts.isEmpty()) {
            throw refusal("INFO of " + url + " does not tell its databases. Import each with --database");
        }
        if (primaries.get().info().contains("# KeyDB")) {
            scope.say().accept("the source is a KeyDB. An import leaves out the expiries that EXPIREMEMBER has set.");
        }
        long expected = counts.map(this::chooseDatabases).orElse(0L);
        if (scope.allDatabases()) {
            // The counts of a DotKV can miss a small database.
            databases.addAll(primaries.get().databases());
        }
        return expected;
    }

    /** Returns the number of their keys. */
    private long chooseDatabases(SortedMap<Integer, Long> counts) {
        long expected = 0;
        for (Map.Entry<Integer, Long> each : counts.entrySet()) {
            int number = each.getKey();
            if (scope.allDatabases() && number >= DatabaseCodec.COUNT) {
                throw refusal("database " + number
                        + " of the source has keys, and DotKV has only 0 to 15. Import each with --database");
            } else if (scope.allDatabases() || number == url.database()) {
                databases.add(number);
                expected += scope.pattern().equals("*") ? each.getValue() : 0;
            } else {
                scope.say()
                        .accept("database " + number + " of the source has "
                                + DisplayText.count(each.getValue(), "key", "keys")
                                + ", which this import leaves out.");
            }
        }
        return expected;
    }

    private static SourceException refusal(String sentence) {
        return new SourceException(ExitCode.REFUSED, sentence);
    }

    @Override
    public void read(Importer importer) throws InterruptedException {
        Primaries servers = primaries.get();
        for (int database : databases) {
            for (int primary = 0; primary < servers.count(); primary++) {
                select(primary, database, importer);
                if (importer.isStopped()
                        || !servers.scan(primary, database, scope.pattern(), keys -> begin(keys, importer))) {
                    return;
                }
            }
        }
        readLibraries(importer);
        servers.requireUnchanged();
    }

    /** A user that may only read keys cannot list the functions, but INFO may still tell that there are some. */
    private void readLibraries(Importer importer) {
        boolean areKnownToExist = LIBRARIES.matcher(primaries.get().info()).find();
        try {
            if (scope.withFunctions()) {
                Libraries.of(primaries.get()).forEach(importer::addLibrary);
            } else if (areKnownToExist) {
                importer.say(ImportScope.WITHOUT_FUNCTIONS);
            }
        } catch (NotImported refused) {
            if (areKnownToExist) {
                importer.missing("the functions were not imported, " + refused.getMessage());
            } else {
                importer.say("it is not known whether the source has functions, " + refused.getMessage());
            }
        }
    }

    @Override
    public void readAgain(SetMultimap<Integer, Bytes> keys, Importer importer) throws InterruptedException {
        Primaries servers = primaries.get();
        for (int database : keys.keySet()) {
            for (var owned : Multimaps.index(keys.get(database), servers::ownerOf)
                    .asMap()
                    .entrySet()) {
                select(owned.getKey(), database, importer);
                var _ = begin(List.copyOf(owned.getValue()), importer);
            }
        }
        servers.requireUnchanged();
    }

    private void select(int primary, int database, Importer importer) throws InterruptedException {
        importer.select(database);
        close();
        for (int made = 0; made < scope.inFlight(); made++) {
            idle.add(primaries.get().connect(primary, database));
        }
    }

    private boolean begin(List<Bytes> keys, Importer importer) throws InterruptedException {
        for (Bytes key : keys) {
            SourceConnection source = idle.takeFirst();
            importer.begin(key, () -> LiveKey.open(source, turnOfLargeValues, key), () -> idle.addFirst(source));
        }
        importer.showProgress();
        return !importer.isStopped();
    }

    @Override
    public void close() {
        idle.forEach(SourceConnection::close);
        idle.clear();
    }
}
