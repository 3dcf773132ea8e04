package io.dotkv.transfer.compare;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.transfer.compare.KeyspaceComparison.Repair;
import io.dotkv.transfer.redis.Primaries;
import io.dotkv.transfer.redis.RedisAddress;
import io.dotkv.transfer.redis.RedisTls;
import io.dotkv.transfer.redis.SourceException;
import io.dotkv.transfer.redis.SourceTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv compare}. */
@Command(
        name = "compare",
        description = {
            "Compares a running Redis or Valkey with the Redis port of DotKV, key by key.",
            "It compares types, values, expiries and consumer groups, and finds the keys that only one side has. "
                    + "Either side can be DotKV. It takes all databases and the functions, unless a URL names a database. "
                    + "Only --repair writes.",
            "The variables DOTKV_SOURCE_USER, DOTKV_SOURCE_PASSWORD, DOTKV_TARGET_USER and DOTKV_TARGET_PASSWORD "
                    + "give what a URL leaves out."
        },
        footer = "%n--output raw prints the number of keys that differ.",
        exitCodeList = {
            "0:nothing differs, or all that did is repaired",
            ExitCode.LINE_USAGE,
            "4:unavailable: a server could not be reached, or keys have moved; run it again",
            "6:refused: a server refuses the comparison, or --repair would empty the target",
            ExitCode.LINE_INTERNAL,
            "12:the command of --pause has failed; nothing was repaired",
            "14:keys or functions differ"
        })
public final class CompareCommand extends ConsoleCommand {

    /* A list, because the parser would print a word that is too many, with the password in it. */
    @Parameters(
            paramLabel = "SOURCE TARGET",
            arity = "1..*",
            hideParamSyntax = true,
            description = "The original and its copy, each as " + RedisAddress.FORMS + ".")
    private List<String> urls = List.of();

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description = "Only the keys that match this pattern of SCAN. Default: all.")
    private String pattern = "*";

    @Option(
            names = "--tolerance",
            paramLabel = "TIME",
            defaultValue = "2s",
            description = "By how much expiries may differ. A key that ends so soon may be absent at the other side. "
                    + "Default: ${DEFAULT-VALUE}.")
    private Duration tolerance = Duration.ofSeconds(2);

    @Option(
            names = "--repair",
            description =
                    "Copy the keys and functions that differ to the target, and delete the keys that only it has.")
    private boolean repairs;

    @Option(
            names = "--pause",
            paramLabel = "COMMAND",
            description = "Compare while the writers run, then stop them with this shell command, and compare what has "
                    + "changed meanwhile. --repair begins after the command.")
    private @Nullable String pause;

    @Option(
            names = "--max-behind",
            paramLabel = "COUNT",
            description = "Run --pause only if at most so many keys are left to compare. Default: ${DEFAULT-VALUE}.")
    private int mostBehind = 5_000;

    @Option(
            names = "--in-flight",
            paramLabel = "COUNT",
            description = "Number of batches of keys that are compared at once. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 8;

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to wait for a server. Default: ${DEFAULT-VALUE}.")
    private Duration patience = Duration.ofSeconds(30);

    @Mixin
    private SourceTls sourceTls = new SourceTls();

    @Option(names = "--target-ca", paramLabel = "FILE", description = "As --source-ca, for the target.")
    private @Nullable Path targetAuthorities;

    @Option(names = "--target-cert", paramLabel = "FILE", description = "PEM client certificate for the target.")
    private @Nullable Path targetCertificate;

    @Option(names = "--target-key", paramLabel = "FILE", description = "PEM key of --target-cert.")
    private @Nullable Path targetKey;

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws InterruptedException, IOException {
        refuse(urls.size() != 2, "compare takes two URLs");
        refuse(inFlight < 1 || inFlight > 100, "--in-flight is 1 to 100, not " + inFlight);
        refuse(mostBehind < 0, "--max-behind cannot be negative");
        refuse(pause != null && pause.isBlank(), "--pause needs a command");
        RedisAddress source = RedisAddress.of(urls.getFirst(), sourceTls.files(), console, patience);
        RedisAddress target = RedisAddress.of(
                urls.getLast(),
                new RedisTls("target", targetAuthorities, targetCertificate, targetKey),
                console,
                patience);
        Optional<DatabasePair> only = Optional.of(new DatabasePair(source.database(), target.database()))
                .filter(_ -> source.namesDatabase() || target.namesDatabase());
        CompareTally tally = new CompareTally(console);
        try (Interruption interruption = Interruption.showing(() -> interrupt(tally))) {
            try {
                compare(
                        Primaries.find(source),
                        Primaries.find(target),
                        new CompareSettings(only, pattern, tolerance.toMillis(), inFlight),
                        tally);
            } catch (SourceException failure) {
                tally.stop(failure.exitCode(), String.valueOf(failure.getMessage()));
            }
            return interruption.begun() ? ExitCode.INTERRUPTED : tally.finish(output.form());
        }
    }

    private void compare(Primaries source, Primaries target, CompareSettings settings, CompareTally tally)
            throws InterruptedException, IOException {
        requireSense(source, target, settings.only());
        tally.expect(pattern.equals("*") ? keysOf(source, settings.only()) : 0);
        KeySet changed = new KeySet();
        Repair repair = repairs ? Repair.VERIFIED : Repair.NONE;
        try (KeyspaceComparison comparison = new KeyspaceComparison(source, target, settings, tally);
                ChangeTracking changes = new ChangeTracking(changed, pattern)) {
            if (pause == null) {
                for (DatabasePair pair : comparison.databases()) {
                    comparison.compareAll(pair, new KeyspaceComparison.Treatment(repair, tally::differs), () -> {});
                }
            } else {
                changes.follow(source);
                changes.follow(target);
                new Switchover(comparison, changes, changed, tally).run(pause, mostBehind, repair);
            }
        }
        if (pattern.equals("*") && settings.only().isEmpty()) {
            new LibraryComparison(source, target, tally).run(repairs);
        }
        source.requireUnchanged();
        target.requireUnchanged();
    }

    /** Refuses what a slip in the URLs would lead to. */
    private void requireSense(Primaries source, Primaries target, Optional<DatabasePair> only)
            throws InterruptedException {
        Optional<String> identity = identityOf(source);
        refuse(
                identity.isPresent()
                        && identity.equals(identityOf(target))
                        && only.map(pair -> pair.source() == pair.target()).orElse(true),
                "both URLs lead to the same server or cluster, and to the same database");
        if (!repairs) {
            return;
        }
        List<DatabasePair> pairs = only.isPresent()
                ? List.of(only.get())
                : target.databases().stream()
                        .map(number -> new DatabasePair(number, number))
                        .toList();
        for (DatabasePair pair : pairs) {
            if (!source.hasKeys(pair.source()) && !target.scan(pair.target(), pattern, List::isEmpty)) {
                throw new SourceException(
                        ExitCode.REFUSED,
                        "database " + pair.source() + " of the source " + source
                                + " has no keys, so --repair would empty the target's. Name the original first. If that is right, flush that database of the target, or name another in the URLs");
            }
        }
    }

    /** The nodes of one DotKV have the same keys. */
    private static Optional<String> identityOf(Primaries servers) {
        return Stream.of("dotkv_cluster:", "run_id:")
                .flatMap(field -> servers.info().lines().filter(line -> line.startsWith(field) && !line.equals(field)))
                .findFirst();
    }

    private static long keysOf(Primaries source, Optional<DatabasePair> only) {
        return source.keyCounts().stream()
                .flatMap(counts -> counts.entrySet().stream())
                .filter(each -> only.map(pair -> pair.source() == each.getKey()).orElse(true))
                .mapToLong(each -> each.getValue())
                .sum();
    }

    private void interrupt(CompareTally tally) {
        tally.stop(ExitCode.INTERRUPTED, "interrupted");
        var _ = tally.finish(output.form());
        var _ = console.bytes().flushed();
    }
}
