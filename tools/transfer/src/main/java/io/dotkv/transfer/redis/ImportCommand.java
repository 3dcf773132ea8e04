package io.dotkv.transfer.redis;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.TargetOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv import}. */
@Command(
        name = "import",
        description = {
            "Copies one database of a running Redis or Valkey, or all, with types and expiry.",
            "It takes strings, hashes, sets, sorted sets, lists, and streams with their groups. Each key replaces the one of its name, so an "
                    + "import can be repeated. It only reads the source, and takes no snapshot: stop the writers "
                    + "first for an exact copy.",
            "Keys that it cannot take are listed on standard error: types of modules, "
                    + "and keys or values that are too large. A source in cluster mode is refused.",
            "The variables DOTKV_SOURCE_USER and DOTKV_SOURCE_PASSWORD give what the URL leaves out. Prefer them: "
                    + "other users of the machine can see a command line."
        },
        footer = "%n--output raw prints the number of imported keys.",
        exitCodeList = {
            "0:every key was imported",
            ExitCode.LINE_USAGE,
            "4:unavailable: the source or the cluster could not be reached; run it again",
            "5:unknown outcome: the cluster did not answer a write; run it again",
            "6:refused: some keys were left out, or the source refuses the import",
            ExitCode.LINE_INTERNAL
        })
public final class ImportCommand extends ConsoleCommand {

    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=(\\d{1,18})");

    private static final Pattern LIBRARIES = Pattern.compile("(?m)^number_of_libraries:[1-9]");

    /* A list, because the parser would print a word that is too many, with the password in it. */
    @Parameters(
            paramLabel = "URL",
            arity = "1..*",
            hideParamSyntax = true,
            description = "The source: " + SourceUrl.FORM + ".")
    private List<String> urls = List.of();

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description = "Only the keys that match this pattern of SCAN. Default: all.")
    private String pattern = "*";

    @Option(
            names = "--in-flight",
            paramLabel = "COUNT",
            description = "Number of keys in flight, each with a connection to the source. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 32;

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to retry a write, and to wait for the source. Default: ${DEFAULT-VALUE}.")
    private Duration patience = Duration.ofSeconds(30);

    @Option(
            names = "--database",
            paramLabel = "NUMBER",
            converter = DatabaseOption.InRange.class,
            description = "The database that gets the keys, 0 to 15. Default: 0, whichever the URL names.")
    private @Nullable Integer database;

    @Option(names = "--all-databases", description = "Copy each database of the source to the one with its number.")
    private boolean allDatabases;

    @Mixin
    private SourceTls tls = new SourceTls();

    @Mixin
    private StrictOption strict = new StrictOption();

    @Mixin
    private TargetOptions to = new TargetOptions();

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Timeout of each attempt of a write. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(5);

    @Override
    public Integer call() throws InterruptedException {
        refuse(urls.size() > 1, "import takes one URL");
        refuse(inFlight < 1 || inFlight > 1_000, "--in-flight is 1 to 1000, not " + inFlight);
        SourceUrl url = SourceUrl.parse(urls.getFirst())
                .orLogin(
                        console.variable("DOTKV_SOURCE_USER").orElse(""),
                        console.variable("DOTKV_SOURCE_PASSWORD").orElse(""));
        refuse(!url.user().isEmpty() && url.password().isEmpty(), "the user of the source needs a password");
        refuse(
                allDatabases && (database != null || url.database() != 0),
                "--all-databases takes no --database, and no database in the URL");
        boolean isStrict = strict.isGiven();
        SSLSocketFactory sockets = tls.socketsFor(url);
        try (SourceConnection source = new SourceConnection(url, sockets, patience);
                DotKv db = open()) {
            SortedSet<Integer> numbers = new TreeSet<>(Set.of(url.database()));
            ImportTally tally = survey(source, url, numbers);
            try (Interruption interruption = Interruption.showing(() -> interrupt(tally))) {
                for (int number : numbers) {
                    int into = allDatabases ? number : Objects.requireNonNullElse(database, 0);
                    Supplier<SourceConnection> connections =
                            () -> new SourceConnection(url.withDatabase(number), sockets, patience);
                    tally.begin(into);
                    copy(
                            connections,
                            isStrict ? new StrictTarget(db) : new OrdinaryTarget(db, to.level(), into),
                            tally);
                    tally.someKey().ifPresent(key -> Compatibility.warnIfHidden(db, key, console));
                }
                return interruption.begun() ? ExitCode.INTERRUPTED : tally.finish(to.form());
            }
        }
    }

    private void copy(Supplier<SourceConnection> connections, ImportTarget target, ImportTally tally)
            throws InterruptedException {
        try (SourceConnection scanned = connections.get();
                Importer importer = new Importer(
                        Stream.generate(connections).limit(inFlight).toList(), target, tally)) {
            if (!tally.isStopped()) {
                importer.scan(scanned, pattern);
            }
        }
    }

    private DotKv open() {
        return Connection.open(to.client(patience, inFlight)).withAttemptTimeout(timeout);
    }

    /**
     * Finds out what the source is. A tally that has stopped says why it cannot be imported.
     *
     * @param numbers gets the further databases that are to be copied
     */
    private ImportTally survey(SourceConnection source, SourceUrl url, Set<Integer> numbers) {
        ImportTally refused = new ImportTally(console, 0);
        String info;
        try {
            info = info(source);
            if (ClusterMode.isOn(source, info)) {
                refused.refuse(ExitCode.REFUSED, url + " is in cluster mode, and has only a part of the keys");
                return refused;
            }
        } catch (SourceException gone) {
            refused.refuse(gone.exitCode(), String.valueOf(gone.getMessage()));
            return refused;
        }
        if (allDatabases && !info.contains("# Keyspace")) {
            refused.refuse(
                    ExitCode.REFUSED, "INFO of " + url + " does not tell its databases. Import each with --database");
            return refused;
        }
        if (LIBRARIES.matcher(info).find()) {
            console.say("the source has functions, which an import leaves out.");
        }
        long expected = 0;
        for (Matcher found = DATABASE.matcher(info); found.find(); ) {
            long keys = Long.parseLong(found.group(2));
            int number = Integer.parseInt(found.group(1));
            if (allDatabases && number >= DatabaseCodec.COUNT) {
                refused.refuse(
                        ExitCode.REFUSED,
                        "database " + number
                                + " of the source has keys, and DotKV has only 0 to 15. Import each with --database");
                return refused;
            } else if (allDatabases || number == url.database()) {
                numbers.add(number);
                expected += pattern.equals("*") ? keys : 0;
            } else {
                console.say("database " + found.group(1) + " of the source has "
                        + DisplayText.count(keys, "key", "keys") + ", which this import leaves out.");
            }
        }
        return new ImportTally(console, expected);
    }

    /** Empty for a user that may read keys without being allowed this. */
    private static String info(SourceConnection source) {
        try {
            return SourceConnection.text(source.call("INFO"));
        } catch (NotImported _) {
            return "";
        }
    }

    private void interrupt(ImportTally tally) {
        tally.stop(ExitCode.INTERRUPTED, "interrupted");
        var _ = tally.finish(to.form());
        var _ = console.bytes().flushed();
    }
}
