package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.Progress;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScrubFinding;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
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

    private final List<ScrubFinding> findings = new ArrayList<>();
    private @Nullable ScrubResponse last;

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
    public Integer call() throws CallFailed {
        refuse(
                mibPerSecond < 0 || partitions.stream().anyMatch(partition -> partition < 0),
                "--partition and --mib-per-second must not be negative");
        ScrubRequest request = ScrubRequest.newBuilder()
                .addAllPartitions(partitions)
                .setBytesPerSecond((long) mibPerSecond * MIB)
                .build();
        Optional<CallFailed> broken;
        try (Client client = options.openClient();
                Progress progress = new Progress(console)) {
            broken = client.follow(ReplicationServiceGrpc.getScrubMethod(), request, news -> heard(news, progress));
        }
        ScrubResponse report = last;
        if (broken.isPresent() || report == null) {
            console.say("the scrub was interrupted"
                    + broken.map(why -> ": " + why.sentence()).orElse("") + ".");
            return broken.map(why -> ExitCode.of(why.verdict())).orElse(ExitCode.INTERNAL);
        }
        show(report);
        return exitCode(report);
    }

    /** Takes news; whether more is to come. */
    private boolean heard(ScrubResponse news, Progress progress) {
        last = news;
        for (ScrubFinding finding : news.getFindingsList()) {
            findings.add(finding);
            progress.say(sentence(finding));
        }
        if (!news.getIsOver() && progress.isDue()) {
            progress.show(0, 0, compared(news));
        }
        return !news.getIsOver();
    }

    private static String compared(ScrubResponse report) {
        return String.format(
                Locale.ROOT,
                "%d of %d partitions, %,d rows, %,.1f MB",
                report.getPartitionsDone(),
                report.getPartitions(),
                report.getRows(),
                report.getBytes() / 1e6);
    }

    private static String sentence(ScrubFinding finding) {
        return "partition " + finding.getPartition() + ": " + finding.getSentence() + ".";
    }

    private static long damageOf(ScrubResponse report) {
        return report.getDamagedRows() + report.getUnreadable() + report.getDifferences();
    }

    private static boolean isAllMended(ScrubResponse report) {
        return report.getUnreadable() == 0 && report.getMended() >= report.getDamagedRows() + report.getDifferences();
    }

    private static int exitCode(ScrubResponse report) {
        if (damageOf(report) > 0) {
            return isAllMended(report) ? ExitCode.DAMAGE_MENDED : ExitCode.DAMAGE_LEFT;
        }
        return report.getPartitionsNotCompared() > 0 ? ExitCode.UNAVAILABLE : ExitCode.OK;
    }

    private static String verdict(ScrubResponse report) {
        String compared = report.getPartitionsNotCompared() == 0
                ? ""
                : " " + report.getPartitionsNotCompared() + " of " + report.getPartitions()
                        + " partitions could not be compared completely.";
        if (damageOf(report) == 0) {
            return "No damage was found." + compared;
        }
        return String.format(
                Locale.ROOT,
                "Damage was found: %,d rows fail their checksum, %,d values differ, %,d replicas have unreadable files. %s%s",
                report.getDamagedRows(),
                report.getDifferences(),
                report.getUnreadable(),
                isAllMended(report)
                        ? "All of it was repaired."
                        : String.format(Locale.ROOT, "%,d of it was repaired.", report.getMended()),
                compared);
    }

    private void show(ScrubResponse report) {
        switch (output.form()) {
            case RAW -> console.out().println(verdict(report));
            case TABLE -> {
                console.out().println(compared(report) + " compared.");
                if (report.getUndecided() > 0) {
                    console.out()
                            .printf(
                                    Locale.ROOT,
                                    "%,d rows kept changing; the next scrub compares them again.%n",
                                    report.getUndecided());
                }
                console.out().println(verdict(report));
            }
            case JSON -> {
                Map<String, Object> json = new LinkedHashMap<>();
                json.put("verdict", verdict(report));
                json.putAll(Json.fields(
                        report,
                        "partitions partitionsDone partitionsNotCompared rows bytes damagedRows unreadable differences"
                                + " mended undecided"));
                json.put(
                        "findings",
                        findings.stream().map(ScrubCommand::sentence).toList());
                console.out().println(Json.of((Object) json));
            }
        }
    }
}
