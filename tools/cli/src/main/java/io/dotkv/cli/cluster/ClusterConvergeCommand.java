package io.dotkv.cli.cluster;

import com.google.common.collect.Comparators;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ConvergeResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster converge}. */
@Command(
        name = "converge",
        description = {
            "Makes all replicas pull missing data now, and reports how far behind they are.",
            "With --wait it returns when all data written before the call is on all of its replicas."
        },
        footer = {
            "%n--output raw prints the number of events that the farthest node lacks, or unknown; "
                    + "--output json prints the response of the node.",
            "Progress goes to the standard error."
        },
        exitCodeList = {
            "0:with --wait: all replicas have the data; otherwise: the pulls have started",
            ExitCode.LINE_USAGE,
            "4:unavailable: with --wait, not all replicas have the data in time; or no node answered",
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL
        })
final class ClusterConvergeCommand extends ConsoleCommand {

    private static final Duration CALL = Duration.ofSeconds(5);

    /** One call that fails ends the wait, so a busy node gets so much of the time to wait for its answer. */
    private static final Duration LONGEST_CALL = Duration.ofSeconds(20);

    private List<String> said = List.of();

    @Option(names = "--wait", description = "Wait until all replicas have the data written before the call.")
    private boolean wait;

    @Option(
            names = {"-t", "--timeout"},
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "How long to wait with --wait: 500ms, 5s, 2m. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(60);

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private EndpointOption endpoint = new EndpointOption();

    @Override
    public Integer call() {
        Duration call = wait ? Comparators.max(CALL, Comparators.min(timeout, LONGEST_CALL)) : CALL;
        try (DotKv db = endpoint.open(call)) {
            ConvergeResult result = db.admin().cluster().converge(wait ? timeout : Duration.ZERO, this::sayIfNew);
            show(result);
            return wait && !result.isConverged() ? ExitCode.UNAVAILABLE : ExitCode.OK;
        }
    }

    private void sayIfNew(ConvergeResult result) {
        List<String> sentences = sentences(result);
        if (!sentences.equals(said)) {
            console.say(String.join("; ", sentences) + ".");
            said = sentences;
        }
    }

    private void show(ConvergeResult result) {
        switch (output.form()) {
            case RAW -> console.out().println(most(result));
            case JSON -> console.out().println(Json.lines(ClusterJson.of(result)));
            case TABLE -> {
                if (result.isConverged()) {
                    console.out().println("All data written before this call is on all of its replicas.");
                } else {
                    sentences(result).forEach(sentence -> console.out().println(sentence + "."));
                    console.out()
                            .println(
                                    wait
                                            ? "Timed out: not all data written before this call is on all of its replicas."
                                            : "All reachable nodes are pulling what they miss.");
                }
            }
        }
    }

    /** What there is to say of the nodes that are not there yet, one sentence each; empty when all are. */
    private static List<String> sentences(ConvergeResult result) {
        return result.nodes().stream()
                .map(ClusterConvergeCommand::sentence)
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> sentence(ConvergeResult.Distance node) {
        if (node.missingEvents().isEmpty()) {
            return Optional.of(node.node() + " is not reachable; what it lacks is not known");
        }
        long events = node.missingEvents().getAsLong();
        if (events == 0) {
            return node.isReached()
                    ? Optional.empty()
                    : Optional.of(node.node() + " is not reachable; it lacked nothing when it was last heard of");
        }
        return Optional.of(node.node() + " lacks " + (node.isReached() ? "" : "at least ")
                + DisplayText.count(events, "event", "events") + " of "
                + DisplayText.count(node.missingPartitions().orElse(0), "partition", "partitions")
                + (node.isReached() ? "" : "; not reachable"));
    }

    /** How many events the node that is farthest away lacks; "unknown" when that is not known of some node. */
    private static String most(ConvergeResult result) {
        return result.nodes().stream().allMatch(node -> node.missingEvents().isPresent())
                ? Long.toString(result.nodes().stream()
                        .mapToLong(node -> node.missingEvents().getAsLong())
                        .max()
                        .orElse(0))
                : "unknown";
    }
}
