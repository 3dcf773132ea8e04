package io.dotkv.launcher.precheck;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.transfer.redis.RedisAddress;
import io.dotkv.transfer.redis.SourceException;
import io.dotkv.transfer.redis.SourceTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv precheck}. */
@Command(
        name = "precheck",
        description = {
            "Checks whether a Redis or Valkey can move to DotKV, and prints the options that the nodes need.",
            "It names the commands in use that DotKV lacks and the keys beyond its limits, and says whether database 1 "
                    + "is in use. It advises a rule of partitioning for each database. It changes nothing, and needs no running node.",
            "The variables DOTKV_SOURCE_USER and DOTKV_SOURCE_PASSWORD give what the URL leaves out."
        },
        footer = "%n--output raw prints the options, as a file for dotkv node @FILE.",
        exitCodeList = {
            "0:no obstacle was found",
            "2:usage: invalid command line, or an invalid line in the file of --config",
            "4:unavailable: the source could not be reached; run it again",
            "6:refused: the source refuses the check, or the file is damaged",
            ExitCode.LINE_INTERNAL,
            "14:there are obstacles"
        })
public final class PrecheckCommand extends ConsoleCommand {

    /* A list, because the parser would print a word that is too many, with the password in it. */
    @Parameters(
            paramLabel = "[SOURCE]",
            arity = "0..*",
            hideParamSyntax = true,
            description = "An RDB file, a folder of append-only files, or " + RedisAddress.FORMS + ".")
    private List<String> sources = List.of();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "A redis.conf or sentinel.conf of the source. Repeat it for several, in the order in which "
                    + "the server reads them. What a running source tells goes before them.")
    private List<Path> configs = new ArrayList<>();

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "How long to wait for the source. Default: ${DEFAULT-VALUE}.")
    private Duration patience = Duration.ofSeconds(30);

    @Mixin
    private SourceTls tls = new SourceTls();

    @Mixin
    private OutputOption output = new OutputOption();

    @Override
    public Integer call() throws InterruptedException, IOException {
        refuse(
                sources.size() > 1 || (sources.isEmpty() && configs.isEmpty()),
                "precheck takes one source, --config, or both");
        RedisUsage usage = new RedisUsage();
        PrecheckReport report = new PrecheckReport(console, usage);
        usage.hasSource = !sources.isEmpty();
        new ConfigFiles(usage, configs).read();
        int exitCode = ExitCode.OK;
        try {
            for (String source : sources) {
                survey(source, usage, report);
            }
        } catch (SourceException failure) {
            report.stop(String.valueOf(failure.getMessage()));
            exitCode = failure.exitCode();
        } catch (BadFileException damage) {
            report.stop(String.valueOf(damage.getMessage()));
            exitCode = ExitCode.REFUSED;
        }
        report.print(new NodeAdvice(usage), exitCode == ExitCode.OK, output.form());
        return exitCode == ExitCode.OK && usage.obstacles.count() > 0 ? ExitCode.FINDINGS : exitCode;
    }

    /** A mistyped URL can have a password, so what is no file and has a colon or an @ counts as a URL. */
    private void survey(String source, RedisUsage usage, PrecheckReport report)
            throws InterruptedException, IOException {
        if (source.matches("(?s).*[:@].*") && !Files.exists(Path.of(source))) {
            RedisAddress address = RedisAddress.of(source, tls.files(), console, patience);
            if (address.hasLogin()) {
                usage.parameters.put(NodeAdvice.LOGIN, "yes");
            }
            new ServerSurvey(address, usage, report).run();
        } else {
            Optional<String> trouble =
                    Files.isDirectory(Path.of(source)) ? Optional.empty() : FileErrors.reading(Path.of(source));
            refuse(trouble.isPresent(), trouble.orElse(""));
            refuse(source.endsWith(".conf"), "the source is a URL or an RDB file. Name a redis.conf with --config");
            new FileSurvey(Path.of(source), usage, report).run();
        }
    }
}
