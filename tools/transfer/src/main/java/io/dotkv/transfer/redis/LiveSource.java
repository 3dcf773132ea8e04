package io.dotkv.transfer.redis;

import com.google.common.base.Suppliers;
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
        if (LIBRARIES.matcher(primaries.get().info()).find()) {
            scope.say().accept("the source has functions, which an import leaves out.");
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
                importer.select(database);
                close();
                for (int made = 0; made < scope.inFlight(); made++) {
                    idle.add(servers.connect(primary, database));
                }
                if (importer.isStopped()
                        || !servers.scan(primary, database, scope.pattern(), keys -> begin(keys, importer))) {
                    return;
                }
            }
        }
        servers.requireUnchanged();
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
