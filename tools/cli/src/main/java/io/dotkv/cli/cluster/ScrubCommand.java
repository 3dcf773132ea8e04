package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.Progress;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ScrubOptions;
import io.dotkv.client.admin.cluster.ScrubResult;
import io.dotkv.client.call.DotKvException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv scrub}. */
@Command(
        name = "scrub",
        description = {
            "Compares the data that replicas have on disk, and repairs differences.",
            "The replicas of one node are compared with those of its peers, by digests. It runs on the "
                    + "first endpoint that answers.",
            "If the cluster has more nodes than a partition has replicas, scrub other nodes too."
        },
        footer = {
            "",
            "Every node also does this slowly in the background (dotkv node --scrub-period-hours).",
            "--output raw prints the result only."
        },
        exitCodeList = {
            "0:no damage was found",
            ExitCode.LINE_USAGE,
            "4:unavailable: no node answered, or some partitions could not be compared; no damage was found",
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL,
            "8:damage was found and repaired",
            "9:damage was found and not all of it was repaired"
        })
public final class ScrubCommand extends ConsoleCommand {

    private static final int MIB = 1 << 20;

    private boolean hasBegun;
    private int findingsSaid;

    @Option(
            names = {"-p", "--partition"},
            split = ",",
            paramLabel = "NUMBER",
            description = "Only these partitions; the node must hold a replica of each. Default: all "
                    + "partitions of the node.")
    private List<Integer> partitions = List.of();

    @Option(
            names = "--mib-per-second",
            paramLabel = "MIB",
            defaultValue = "0",
            description = "Read limit in MiB per second; 0 for no limit. Default: ${DEFAULT-VALUE}.")
    private int mibPerSecond;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        refuse(
                mibPerSecond < 0 || partitions.stream().anyMatch(partition -> partition < 0),
                "--partition and --mib-per-second must not be negative");
        ScrubOptions wanted =
                ScrubOptions.DEFAULT.withPartitions(partitions).withBytesPerSecond((long) mibPerSecond * MIB);
        ScrubResult report;
        try (DotKv db = options.open();
                Progress progress = new Progress(console)) {
            report = db.admin().cluster().scrub(wanted, soFar -> heard(soFar, progress));
        } catch (DotKvException failure) {
            if (!hasBegun) {
                throw failure;
            }
            console.say("the scrub was interrupted: " + failure.getMessage() + ".");
            return ExitCode.of(failure);
        }
        show(report);
        return exitCode(report);
    }

    private void heard(ScrubResult soFar, Progress progress) {
        hasBegun = true;
        soFar.findings().stream().skip(findingsSaid).forEach(finding -> progress.say(sentence(finding)));
        findingsSaid = soFar.findings().size();
        if (!soFar.isOver() && progress.isDue()) {
            progress.show(0, 0, compared(soFar));
        }
    }

    private static String compared(ScrubResult report) {
        return String.format(
                Locale.ROOT,
                "%d of %d partitions, %,d rows, %,.1f MB",
                report.partitionsDone(),
                report.partitions(),
                report.rows(),
                report.bytes() / 1e6);
    }

    private static String sentence(ScrubResult.Finding finding) {
        return "partition " + finding.partition() + ": " + finding.description() + ".";
    }

    private static int exitCode(ScrubResult report) {
        if (report.foundDamage()) {
            return report.isAllRepaired() ? ExitCode.DAMAGE_MENDED : ExitCode.DAMAGE_LEFT;
        }
        return report.partitionsNotCompared() > 0 ? ExitCode.UNAVAILABLE : ExitCode.OK;
    }

    private static String verdict(ScrubResult report) {
        String compared = report.partitionsNotCompared() == 0
                ? ""
                : " " + report.partitionsNotCompared() + " of " + report.partitions()
                        + " partitions could not be compared completely.";
        if (!report.foundDamage()) {
            return "No damage was found." + compared;
        }
        return String.format(
                Locale.ROOT,
                "Damage was found: %,d rows fail their checksum, %,d values differ, %,d replicas have unreadable files. %s%s",
                report.damagedRows(),
                report.differences(),
                report.unreadable(),
                report.isAllRepaired()
                        ? "All of it was repaired."
                        : String.format(Locale.ROOT, "%,d of it was repaired.", report.repaired()),
                compared);
    }

    private void show(ScrubResult report) {
        switch (output.form()) {
            case RAW -> console.out().println(verdict(report));
            case TABLE -> {
                console.out().println(compared(report) + " compared.");
                if (report.undecided() > 0) {
                    console.out()
                            .printf(
                                    Locale.ROOT,
                                    "%,d rows kept changing; the next scrub compares them again.%n",
                                    report.undecided());
                }
                console.out().println(verdict(report));
            }
            case JSON -> {
                Fields json = new Fields()
                        .with("verdict", verdict(report))
                        .with("partitions", report.partitions())
                        .with("partitionsDone", report.partitionsDone())
                        .with("partitionsNotCompared", report.partitionsNotCompared())
                        .with("rows", report.rows())
                        .with("bytes", report.bytes())
                        .with("damagedRows", report.damagedRows())
                        .with("unreadable", report.unreadable())
                        .with("differences", report.differences())
                        .with("mended", report.repaired())
                        .with("undecided", report.undecided())
                        .with(
                                "findings",
                                report.findings().stream()
                                        .map(ScrubCommand::sentence)
                                        .toList());
                console.out().println(Json.of(json));
            }
        }
    }
}
