package io.dotkv.transfer;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.transfer.LoadReport.Why;
import io.dotkv.transfer.csv.CsvReadOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv load}. */
@Command(
        name = "load",
        description = {
            "Loads every line of a file in the format of dump, as key, tab, value, or as CSV.",
            "A jsonl line is {\"key\":\"...\",\"value\":\"...\"}; binary keys and values are rawKey and "
                    + "rawValue in base64. Numbers must be quoted. A line may have the content that read prints "
                    + "instead of a value: siblings, counters, sets, flags and maps.",
            "tsv is raw bytes without escapes: the first tab ends the key; a line feed, or a carriage "
                    + "return and a line feed, ends the value. A header, quotes and further columns are loaded as they "
                    + "are, with a warning.",
            "csv is what spreadsheets save: with commas, semicolons or tabs, quotes, and line breaks within quotes. A"
                    + " header with key and value needs no options. A file that can be read in several ways is refused"
                    + " before anything is written, with the option that settles it. A file with tabs is tsv, unless"
                    + " an option asks for csv.",
            "Empty lines and a byte order mark are ignored and gzip is decompressed; other compressed files are"
                    + " refused, and so is UTF-16 except in csv.",
            "Plain values replace those of the key. Data types are made equal to the line: a counter "
                    + "changes by the difference, a set loses elements that the line lacks; types that the line "
                    + "lacks are not changed.",
            "Each write is retried with the same request id until it is acknowledged or --patience "
                    + "expires. Of several entries with one key the last wins. A load can be repeated without harm, "
                    + "but not beside others that change the same counters.",
            "With --strict each line becomes a strict key, and has one plain value.",
            "Ctrl-C stops it and prints the --from-line to continue with."
        },
        footer = "%n--output raw prints the number of loaded entries.",
        exitCodeList = {
            "0:every line was loaded",
            ExitCode.LINE_USAGE,
            "4:unavailable: some entries were certainly not applied",
            "5:unknown outcome: some entries may or may not have been applied; load them again",
            "6:refused: some lines are not entries or were refused by the cluster, or the file is ambiguous",
            ExitCode.LINE_INTERNAL
        })
public final class LoadCommand extends ConsoleCommand {
    /** How requests are sent. */
    enum Sending {
        STREAM,
        UNARY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(index = "0", paramLabel = "FILE", description = "The file; - is standard input.")
    private Path file = Path.of("-");

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Input format: ${COMPLETION-CANDIDATES}. Default: by the content, else by the suffix "
                    + "of FILE (.jsonl, .ndjson, .json; .tsv; .csv; also with .gz).")
    private @Nullable FileFormat format;

    @Option(names = "--keep-cr", description = "In tsv, a carriage return at the end of a line belongs to the value.")
    private boolean keepsReturns;

    @Mixin
    private CsvReadOptions csv = new CsvReadOptions();

    @Option(
            names = "--in-flight",
            paramLabel = "COUNT",
            description = "Number of entries in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 64;

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description = "How requests are sent, over one stream per node or as single calls: "
                    + "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private Sending path = Sending.STREAM;

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to retry each entry. Default: ${DEFAULT-VALUE}.")
    private Duration patience = Duration.ofSeconds(30);

    @Option(
            names = "--failed",
            paramLabel = "FILE",
            description =
                    "Write the lines that failed to this file, so that they can be loaded again. A load that stops early names the line to go on from.")
    private @Nullable Path failed;

    @Option(
            names = "--from-line",
            paramLabel = "NUMBER",
            description = "Skip the lines before this one. Default: ${DEFAULT-VALUE}.")
    private long fromLine = 1;

    @Option(names = "--dry-run", description = "Read and check every line, and load nothing.")
    private boolean dryRun;

    @Option(
            names = "--database",
            paramLabel = "NUMBER",
            converter = DatabaseOption.InRange.class,
            description =
                    "Load into this database, 0 to 15, and refuse lines of another one but 0. Default: the database of each line.")
    private @Nullable Integer database;

    @Mixin
    private StrictOption strict = new StrictOption();

    @Mixin
    private TargetOptions to = new TargetOptions();

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "TIME",
            defaultValue = "5s",
            description = "Timeout of each attempt. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(5);

    @Override
    public Integer call() throws IOException, InterruptedException {
        refuse(inFlight < 1 || inFlight > 10_000, "--in-flight is 1 to 10000, not " + inFlight);
        refuse(fromLine < 1, "--from-line is at least 1, not " + fromLine);
        refuse(
                csv.isGiven() && format != null && format != FileFormat.CSV,
                "the options for csv do not apply to " + format);
        csv.check();
        LoadFiles files = new LoadFiles(console, file, failed);
        files.trouble().ifPresent(why -> refuse(true, why));
        try (InputStream raw = files.open()) {
            return load(files, LoadInput.of(raw, file, format, csv));
        } catch (BadLine foreign) {
            console.say(foreign.why() + ". Nothing was loaded.");
            return ExitCode.REFUSED;
        }
    }

    private int load(LoadFiles files, LoadInput input) throws IOException, InterruptedException {
        LoadSettings settings = new LoadSettings(
                fromLine, dryRun, strict.isGiven(), Optional.ofNullable(database), to.level(), inFlight, patience);
        long sizeBytes = files.sizeBytes();
        Optional<CheckedOutput> failedLines = files.openFailed();
        ProgressLine progress = new ProgressLine(console, sizeBytes, failedLines, input.head());
        LoadReport report;
        try (DotKv db = open()) {
            Loader loader = new Loader(settings, db, progress);
            Interruption interruption = Interruption.showing(() -> interrupt(loader, progress));
            report = loader.load(input.entries(keepsReturns, progress::warn));
            interruption.close();
            if (interruption.begun()) {
                return ExitCode.INTERRUPTED;
            }
            loader.keyOfEachDatabase().forEach(key -> Compatibility.warnIfHidden(db, key, console));
        } finally {
            failedLines.ifPresent(CheckedOutput::close);
        }
        String gaveUp = "nothing was acknowledged for " + patience.toSeconds() + " s, gave up";
        if (files.sizeBytes() < sizeBytes) {
            console.say(file + " became shorter while it was read: lines may be missing.");
            var _ = end(report, progress, gaveUp);
            return ExitCode.INTERNAL;
        }
        return end(report, progress, gaveUp);
    }

    private DotKv open() {
        return Connection.open(to.client(patience, inFlight).pipelining(path == Sending.STREAM))
                .withAttemptTimeout(timeout);
    }

    /** Shows what became of the load until a signal stopped it. */
    private void interrupt(Loader loader, ProgressLine progress) {

        try {
            var _ = end(loader.stop(timeout), progress, "interrupted");
            var _ = console.bytes().flushed();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** @param why a load ended that did not come to the end of its input */
    private int end(LoadReport report, ProgressLine progress, String why) {
        boolean keptAll = progress.finish();
        if (report.stoppedAtLine() > 0) {
            console.say(report.brokenInput()
                            .map(broken -> "the input cannot be read any more: " + broken)
                            .orElse(why)
                    + ". The load is incomplete: continue with --from-line " + report.stoppedAtLine()
                    + (failed == null ? "." : ", and another file for --failed."));
        }
        show(report);
        int exitCode = exitCode(report);
        return keptAll || exitCode != ExitCode.OK ? exitCode : ExitCode.OUTPUT_LOST;
    }

    private void show(LoadReport report) {
        if (fromLine > 1) {
            console.say("the lines before line " + fromLine + " were skipped.");
        }
        new TransferReport(report.loaded())
                .field("dryRun", dryRun)
                .count("loaded", dryRun ? "good lines" : "loaded", report.loaded())
                .count("failed", "failed", report.failed().total())
                .count("badLines", "  bad lines", report.failed().count(Why.BAD_LINE))
                .count("refused", "  refused", report.failed().count(Why.REFUSED))
                .count("notApplied", "  not applied", report.failed().count(Why.NOT_APPLIED))
                .count("unknown", "  unknown", report.failed().count(Why.UNKNOWN))
                .field("stoppedAtLine", report.stoppedAtLine())
                .time(report.nanos())
                .count("perSecond", "per second", report.perSecond())
                .print(console, to.form());
    }

    private static int exitCode(LoadReport report) {
        if (report.failed().count(Why.UNKNOWN) > 0) {
            return ExitCode.UNKNOWN_OUTCOME;
        }
        if (report.brokenInput().isPresent()) {
            return ExitCode.INTERNAL;
        }
        if (report.failed().count(Why.NOT_APPLIED) > 0 || report.stoppedAtLine() > 0) {
            return ExitCode.UNAVAILABLE;
        }
        return report.failed().total() > 0 ? ExitCode.REFUSED : ExitCode.OK;
    }
}
