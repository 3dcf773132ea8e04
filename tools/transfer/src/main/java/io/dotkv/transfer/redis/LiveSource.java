package io.dotkv.transfer.redis;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DatabaseCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.Semaphore;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** A running Redis or Valkey. Its keys are scanned, and each key in flight has a connection of its own. */
final class LiveSource implements ImportSource {

    private static final int SCAN_COUNT = 1_000;

    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

    private static final Pattern LIBRARIES = Pattern.compile("(?m)^number_of_libraries:[1-9]");

    private final SourceUrl url;
    private final @Nullable SSLSocketFactory sockets;
    private final Duration patience;
    private final ImportScope scope;
    private final SortedSet<Integer> databases = new TreeSet<>();
    private final BlockingDeque<SourceConnection> idle = new LinkedBlockingDeque<>();
    private final Semaphore turnOfLargeValues = new Semaphore(1);

    LiveSource(SourceUrl url, @Nullable SSLSocketFactory sockets, Duration patience, ImportScope scope) {
        this.url = url;
        this.sockets = sockets;
        this.patience = patience;
        this.scope = scope;
        databases.add(url.database());
    }

    private SourceConnection connection(int database) {
        return new SourceConnection(url.withDatabase(database), sockets, patience);
    }

    @Override
    public long survey() {
        try (SourceConnection source = connection(url.database())) {
            String info = info(source);
            if (ClusterMode.isOn(source, info)) {
                throw refusal(url + " is in cluster mode, and has only a part of the keys");
            }
            if (scope.allDatabases() && !info.contains("# Keyspace")) {
                throw refusal("INFO of " + url + " does not tell its databases. Import each with --database");
            }
            if (LIBRARIES.matcher(info).find()) {
                scope.say().accept("the source has functions, which an import leaves out.");
            }
            return findDatabases(info);
        }
    }

    /** Returns the number of their keys. */
    private long findDatabases(String info) {
        long expected = 0;
        for (Matcher found = DATABASE.matcher(info); found.find(); ) {
            long keys = Long.parseLong(found.group(2));
            int number = Integer.parseInt(found.group(1));
            if (scope.allDatabases() && number >= DatabaseCodec.COUNT) {
                throw refusal("database " + number
                        + " of the source has keys, and DotKV has only 0 to 15. Import each with --database");
            } else if (scope.allDatabases() || number == url.database()) {
                databases.add(number);
                expected += scope.pattern().equals("*") ? keys : 0;
            } else {
                scope.say()
                        .accept("database " + found.group(1) + " of the source has "
                                + DisplayText.count(keys, "key", "keys") + ", which this import leaves out.");
            }
        }
        return expected;
    }

    private static SourceException refusal(String sentence) {
        return new SourceException(ExitCode.REFUSED, sentence);
    }

    /** Empty for a user that may read keys without being allowed this. */
    private static String info(SourceConnection source) {
        try {
            return SourceConnection.text(source.call("INFO"));
        } catch (NotImported _) {
            return "";
        }
    }

    @Override
    public void read(Importer importer) throws InterruptedException {
        for (int database : databases) {
            importer.select(database);
            if (importer.isStopped()) {
                return;
            }
            close();
            Stream.generate(() -> connection(database)).limit(scope.inFlight()).forEach(idle::add);
            try (SourceConnection scanned = connection(database)) {
                scan(scanned, importer);
            } catch (NotImported refused) {
                throw refusal("the keys cannot be listed, " + refused.getMessage());
            }
        }
    }

    private void scan(SourceConnection scanned, Importer importer) throws InterruptedException {
        String cursor = "0";
        do {
            Map.Entry<String, List<Bytes>> page =
                    SourceConnection.page(scanned.call("SCAN", cursor, "MATCH", scope.pattern(), "COUNT", SCAN_COUNT));
            for (Bytes key : page.getValue()) {
                SourceConnection source = idle.takeFirst();
                importer.begin(key, () -> LiveKey.open(source, turnOfLargeValues, key), () -> idle.addFirst(source));
            }
            cursor = page.getKey();
            importer.showProgress();
        } while (!cursor.equals("0") && !importer.isStopped());
    }

    @Override
    public void close() {
        idle.forEach(SourceConnection::close);
        idle.clear();
    }
}
