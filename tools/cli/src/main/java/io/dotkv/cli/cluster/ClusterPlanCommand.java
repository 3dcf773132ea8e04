package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster plan}. */
@Command(
        name = "plan",
        description = {
            "Shows which partitions would move if the layout were fitted to the nodes now, or after one change.",
            "Nothing is changed."
        },
        footer = "%n--output raw prints one line per partition: its number, its previous nodes, its next nodes, "
                + "separated by tabs.",
        exitCodeList = {
            "0:the change is safe",
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            "6:the change would be refused, is not safe, or concerns an unknown node",
            ExitCode.LINE_INTERNAL
        })
final class ClusterPlanCommand extends ConsoleCommand {
    @Option(names = "--join", paramLabel = "NODE", description = "Plan for a new node, with --zone and --capacity.")
    private @Nullable String join;

    @Option(names = "--set", paramLabel = "NODE", description = "Plan for another --zone or --capacity of this node.")
    private @Nullable String set;

    @Mixin
    private RoleOptions role = new RoleOptions();

    @Option(
            names = "--replace",
            paramLabel = "OLD=NEW",
            description = "Plan for the case that a node is removed, and a new one joins with its zone and capacity.")
    private @Nullable String replace;

    @Option(
            names = "--remove-zone",
            paramLabel = "NAME",
            description = "Plan for the case that all nodes of this zone are removed.")
    private @Nullable String removeZone;

    @Option(names = "--leave", paramLabel = "NODE", description = "Plan for the case that this node leaves.")
    private @Nullable String leave;

    @Option(names = "--remove", paramLabel = "NODE", description = "Plan for the case that this node is removed.")
    private @Nullable String remove;

    @Option(
            names = "--replicas",
            paramLabel = "COUNT",
            description = "Plan for another number of replicas of each partition, 1 to 9.")
    private @Nullable Integer replicas;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws CallFailed {
        refuse(
                Stream.of(join, set, replace, removeZone, leave, remove, replicas)
                                .filter(Objects::nonNull)
                                .count()
                        > 1,
                "plan one change at a time");
        refuse(role.isGiven() && join == null && set == null, "--zone and --capacity need --join or --set");
        refuse(set != null && !role.isGiven(), "--set needs --zone or --capacity");
        refuse(replace != null && !replace.matches("[^=]+=[^=]+"), "--replace takes two names, such as n3=n4");
        if (replicas != null) {
            ClusterReplicasCommand.check(replicas);
        }
        try (Client client = options.openClient()) {
            PlanLayoutResponse plan = client.read(ClusterServiceGrpc.getPlanLayoutMethod(), request());
            List<CopyPlan> copies = CopyPlan.of(plan, StorageSurvey.ask(ClusterSurvey.of(client)));
            long seconds = copies.stream()
                    .mapToLong(copy -> copy.seconds(plan.getSettings().getBytesPerSecond()))
                    .max()
                    .orElse(0);
            switch (output.form()) {
                case JSON -> {
                    Map<String, Object> json =
                            Json.fields(plan, "version moves replicas wantedReplicas safe reason plan");
                    json.put("copies", copies.stream().map(CopyPlan::json).toList());
                    json.put("estimatedSeconds", seconds);
                    console.out().println(Json.of((Object) json));
                }
                case RAW ->
                    plan.getMovesList()
                            .forEach(move -> console.out()
                                    .println(move.getPartition() + "\t"
                                            + String.join(",", move.getPreviousList()) + "\t"
                                            + String.join(",", move.getNextList())));
                case TABLE -> table(plan, copies, seconds);
            }
            return plan.getSafe() && copies.stream().allMatch(CopyPlan::fits) ? ExitCode.OK : ExitCode.REFUSED;
        }
    }

    private PlanLayoutRequest request() {
        PlanLayoutRequest.Builder request = PlanLayoutRequest.newBuilder();
        if (join != null) {
            request.setJoin(role.of(join));
        } else if (set != null) {
            request.setUpdate(role.of(set));
        } else if (replace != null) {
            int sign = replace.indexOf('=');
            request.getReplaceBuilder().setNode(replace.substring(0, sign)).setBy(replace.substring(sign + 1));
        } else if (removeZone != null) {
            request.setRemoveZone(removeZone);
        } else if (leave != null) {
            request.setLeave(leave);
        } else if (remove != null) {
            request.setRemove(remove);
        } else if (replicas != null) {
            request.setReplicas(replicas);
        }
        return request.build();
    }

    private void table(PlanLayoutResponse plan, List<CopyPlan> copied, long seconds) {
        MovesReport moves = new MovesReport(plan.getMovesList());
        if (moves.partitions() == 0) {
            console.out().println("No partition would move.");
        } else {
            moves.table().printTo(console.out());
            console.out().println();
            console.out().println(DisplayText.count(moves.partitions(), "partition", "partitions") + " would move.");
            copied.forEach(data -> console.out().println(data.sentence()));
            if (seconds > 0) {
                console.out()
                        .println("This takes about " + DisplayText.span(TimeUnit.SECONDS.toMillis(seconds))
                                + " in an idle cluster, and several times as long in a busy one.");
            }
        }
        console.out()
                .println("Each partition then has " + plan.getReplicas() + " of " + plan.getWantedReplicas()
                        + (plan.getWantedReplicas() == 1 ? " replica." : " replicas."));
        console.out()
                .println(
                        plan.getSafe()
                                ? "Safe: no acknowledged write is lost, and requests continue."
                                : "Not safe: " + plan.getReason() + ".");
        if (!plan.getPlan().isEmpty() && request().getChangeCase() == PlanLayoutRequest.ChangeCase.CHANGE_NOT_SET) {
            console.say("\"dotkv cluster rebalance --plan " + plan.getPlan() + "\" does exactly this.");
        }
    }
}
