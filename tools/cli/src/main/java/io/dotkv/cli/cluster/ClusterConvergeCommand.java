package io.dotkv.cli.cluster;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.EndpointOption;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.proto.replication.v1.Contact;
import io.dotkv.proto.replication.v1.ConvergeRequest;
import io.dotkv.proto.replication.v1.ConvergeResponse;
import io.dotkv.proto.replication.v1.Convergence;
import io.dotkv.proto.replication.v1.ConvergingNode;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final Duration CALL = Duration.ofSeconds(5);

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
    public Integer call() throws CallFailed {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Client client =
                new Client(endpoint.all(), CALL, endpoint.credentials().read())) {
            ConvergeResponse response = ask(client, ByteString.EMPTY);
            List<String> said = List.of();
            while (wait && !isReached(response) && deadline - System.nanoTime() > 0) {
                List<String> sentences = sentences(response);
                if (!sentences.equals(said)) {
                    console.say(String.join("; ", sentences) + ".");
                    said = sentences;
                }
                LockSupport.parkNanos(Math.clamp(deadline - System.nanoTime(), 1, PAUSE_NANOS));
                response = ask(client, response.getGoal());
            }
            show(response);
            return wait && !isReached(response) ? ExitCode.UNAVAILABLE : ExitCode.OK;
        }
    }

    private static ConvergeResponse ask(Client client, ByteString goal) throws CallFailed {
        return client.read(
                ReplicationServiceGrpc.getConvergeMethod(),
                ConvergeRequest.newBuilder().setGoal(goal).build());
    }

    private static boolean isReached(ConvergeResponse response) {
        return response.getConvergence() == Convergence.CONVERGED;
    }

    private void show(ConvergeResponse response) {
        switch (output.form()) {
            case RAW -> console.out().println(most(response));
            case JSON -> console.out().println(Json.of(response));
            case TABLE -> {
                if (isReached(response)) {
                    console.out().println("All data written before this call is on all of its replicas.");
                } else {
                    sentences(response).forEach(sentence -> console.out().println(sentence + "."));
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
    private static List<String> sentences(ConvergeResponse response) {
        return response.getNodesList().stream()
                .map(ClusterConvergeCommand::sentence)
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> sentence(ConvergingNode node) {
        boolean reached = node.getContact() == Contact.REACHED;
        if (!node.hasMissingEvents()) {
            return Optional.of(node.getNode() + " is not reachable; what it lacks is not known");
        }
        if (node.getMissingEvents() == 0) {
            return reached
                    ? Optional.empty()
                    : Optional.of(node.getNode() + " is not reachable; it lacked nothing when it was last heard of");
        }
        return Optional.of(node.getNode() + " lacks " + (reached ? "" : "at least ")
                + DisplayText.count(node.getMissingEvents(), "event", "events") + " of "
                + DisplayText.count(node.getMissingPartitions(), "partition", "partitions")
                + (reached ? "" : "; not reachable"));
    }

    /** How many events the node that is farthest away lacks; "unknown" when that is not known of some node. */
    private static String most(ConvergeResponse response) {
        return response.getNodesList().stream().allMatch(ConvergingNode::hasMissingEvents)
                ? Long.toString(response.getNodesList().stream()
                        .mapToLong(ConvergingNode::getMissingEvents)
                        .max()
                        .orElse(0))
                : "unknown";
    }
}
