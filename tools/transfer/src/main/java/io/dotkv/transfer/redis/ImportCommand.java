package io.dotkv.transfer.redis;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.transfer.Compatibility;
import io.dotkv.transfer.TargetOptions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv import}. */
@Command(
        name = "import",
        description = {
            "Copies the keys of a running Redis or Valkey, of an RDB file, or of append-only files.",
            "Of a server it takes one database, or all. Of files it takes all databases, and checks the files before it "
                    + "writes anything. It also takes the functions, unless an option or the URL selects keys.",
            "It takes strings, hashes, sets, sorted sets, lists, and streams with their groups. Each key replaces the one of its name, so an "
                    + "import can be repeated. It only reads the source, and takes no snapshot of a server: stop the writers "
                    + "first for an exact copy.",
            "Keys that it cannot take are listed on standard error: types of modules, "
                    + "and keys or values that are too large.",
            "The variables DOTKV_SOURCE_USER and DOTKV_SOURCE_PASSWORD give what the URL leaves out. Prefer them: "
                    + "other users of the machine can see a command line."
        },
        footer = "%n--output raw prints the number of imported keys.",
        exitCodeList = {
            "0:every key was imported",
            ExitCode.LINE_USAGE,
            "4:unavailable: the source or the cluster could not be reached; run it again",
            "5:unknown outcome: the cluster has confirmed no write within --patience; run it again",
            "6:refused: something was left out or evicted, a file is damaged or cut, or the source refuses the import",
            ExitCode.LINE_INTERNAL
        })
public final class ImportCommand extends ConsoleCommand {

    /* A list, because the parser would print a word that is too many, with the password in it. */
    @Parameters(
            paramLabel = "SOURCE",
            arity = "1..*",
            hideParamSyntax = true,
            description = "An RDB file, an append-only file, their folder, - for standard input, or "
                    + RedisAddress.FORMS + ".")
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
            description =
                    "How long to go on while no write succeeds, and to wait for the source. Default: ${DEFAULT-VALUE}.")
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
    private FileOptions files = new FileOptions();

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
        refuse(urls.size() > 1, "import takes one URL, file or folder");
        refuse(inFlight < 1 || inFlight > 1_000, "--in-flight is 1 to 1000, not " + inFlight);
        boolean isUrl = isUrl(urls.getFirst());
        refuse(isUrl && files.isGiven(), "--source-database and --salvage are for files");
        boolean takesAll = allDatabases || (!isUrl && database == null && !strict.isGiven() && !files.namesDatabase());
        try (ImportSource source = isUrl ? live() : file(scope(takesAll, takesAll));
                DotKv db = open()) {
            return copy(source, takesAll, db);
        }
    }

    /** @param isOfWholeSource whether no database is singled out */
    private ImportScope scope(boolean takesAll, boolean isOfWholeSource) {
        return new ImportScope(pattern, takesAll, isOfWholeSource && pattern.equals("*"), inFlight, console::say);
    }

    /** A malformed URL is one too: no message shows that, because it may have a password. */
    private static boolean isUrl(String source) {
        return source.matches("(?s).*[:@].*") && !new File(source).exists();
    }

    private ImportSource file(ImportScope scope) {
        Path path = Path.of(urls.getFirst());
        refuse(
                !urls.getFirst().equals("-") && Files.notExists(path),
                path + " does not exist. The URL of a server has the form " + SourceUrl.FORM);
        refuse(
                allDatabases && (database != null || strict.isGiven() || files.namesDatabase()),
                "--all-databases takes no --database, --source-database or --strict");
        refuse(files.database() < 0, "--source-database is not negative");
        return new FileSource(path, files, scope, console);
    }

    private ImportSource live() {
        RedisAddress url = RedisAddress.of(urls.getFirst(), tls.files(), console, patience);
        refuse(
                allDatabases && (database != null || url.database() != 0),
                "--all-databases takes no --database, and no database in the URL");
        boolean namesNone = database == null && !url.namesDatabase() && !strict.isGiven();
        return new LiveSource(url, scope(allDatabases, allDatabases || namesNone));
    }

    private int copy(ImportSource source, boolean takesAll, DotKv db) throws InterruptedException {
        boolean isStrict = strict.isGiven();
        ImportTally tally = survey(source);
        try (Interruption interruption = Interruption.showing(() -> interrupt(tally))) {
            Importer.Destination destination = new Importer.Destination(
                    number -> takesAll ? number : Objects.requireNonNullElse(database, 0),
                    into -> isStrict ? new StrictTarget(db) : new OrdinaryTarget(db, to.level(), into),
                    db.admin().transfer()::loadLibrary);
            try (Importer importer =
                    new Importer(destination, new UnfinishedKeys(patience, System::nanoTime), inFlight, tally)) {
                importer.copyAll(source);
            }
            for (ImportedKeys keys : tally.importedKeys()) {
                Compatibility.warnIfHidden(db, keys.any(), console);
                if (!isStrict && !tally.isStopped()) {
                    checkForEvictions(keys, db, tally);
                }
            }
            return interruption.begun() ? ExitCode.INTERRUPTED : tally.finish(to.form());
        }
    }

    /** The keys are written by now, so a failure of this check is only mentioned. */
    private static void checkForEvictions(ImportedKeys keys, DotKv db, ImportTally tally) throws InterruptedException {
        try {
            long evicted = keys.evicted(db);
            if (evicted > 0) {
                tally.evicted(keys.database(), evicted);
            }
        } catch (DotKvException failure) {
            tally.say("it is not known whether database " + keys.database() + " is a cache that has evicted keys: "
                    + failure.getMessage());
        }
    }

    /** A tally that has stopped says why the source cannot be imported. */
    private ImportTally survey(ImportSource source) throws InterruptedException {
        try {
            return new ImportTally(console, source.survey());
        } catch (SourceException unfit) {
            ImportTally refused = new ImportTally(console, 0);
            refused.refuse(unfit.exitCode(), String.valueOf(unfit.getMessage()));
            return refused;
        }
    }

    private DotKv open() {
        return Connection.open(to.client(patience, inFlight)).withAttemptTimeout(timeout);
    }

    private void interrupt(ImportTally tally) {
        tally.stop(ExitCode.INTERRUPTED, "interrupted");
        var _ = tally.finish(to.form());
        var _ = console.bytes().flushed();
    }
}
