package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.MovePlan;
import io.dotkv.client.admin.cluster.PlannedChange;
import java.io.PrintStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    @Option(
            names = "--join",
            paramLabel = "NODE",
            description = "Plan for a new node, with --zone, --capacity and --region.")
    private @Nullable String join;

    @Option(names = "--region", paramLabel = "NAME", description = "The region of the node of --join.")
    private @Nullable String region;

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
            description =
                    "Plan for another number of replicas of each partition, 1 to 9; or for other numbers in some regions, such as eu=3,us=3.")
    private @Nullable String replicas;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        refuse(
                Stream.of(join, set, replace, removeZone, leave, remove, replicas)
                                .filter(Objects::nonNull)
                                .count()
                        > 1,
                "plan one change at a time");
        refuse(role.isGiven() && join == null && set == null, "--zone and --capacity need --join or --set");
        refuse(set != null && !role.isGiven(), "--set needs --zone or --capacity");
        refuse(replace != null && !replace.matches("[^=]+=[^=]+"), "--replace takes two names, such as n3=n4");
        refuse(region != null && join == null, "--region needs --join; a member gets its region when it starts");
        Optional<PlannedChange> change = change();
        try (DotKv db = options.open()) {
            CompletableFuture<AdviceReport> advice = AdviceReport.ask(db);
            MovePlan plan = db.admin().cluster().plan(change.orElse(PlannedChange.NONE));
            switch (output.form()) {
                case JSON -> console.out().println(Json.of(advice.join().addTo(json(plan))));
                case RAW ->
                    plan.moves()
                            .forEach(move -> console.out()
                                    .println(move.number() + "\t" + String.join(",", move.previous()) + "\t"
                                            + String.join(",", move.next())));
                case TABLE -> {
                    table(plan);
                    advice.join().inFull().forEach(console.out()::println);
                    if (!plan.id().isEmpty() && change.isEmpty()) {
                        console.say("\"dotkv cluster rebalance --plan " + plan.id() + "\" does exactly this.");
                    }
                }
            }
            return plan.isSafe() && plan.fits() ? ExitCode.OK : ExitCode.REFUSED;
        }
    }

    private Optional<PlannedChange> change() {
        return Optional.ofNullable(join)
                .map(node -> PlannedChange.join(
                        node, region == null ? role.get() : role.get().withRegion(region)))
                .or(() -> Optional.ofNullable(set).map(node -> PlannedChange.update(node, role.get())))
                .or(() -> Optional.ofNullable(replace)
                        .map(both -> both.split("=", -1))
                        .map(names -> PlannedChange.replace(names[0], names[1])))
                .or(() -> Optional.ofNullable(removeZone).map(PlannedChange::removeZone))
                .or(() -> Optional.ofNullable(leave).map(PlannedChange::leave))
                .or(() -> Optional.ofNullable(remove).map(PlannedChange::remove))
                .or(() -> Optional.ofNullable(replicas)
                        .map(ReplicasArgument::parse)
                        .map(ReplicasArgument::planned));
    }

    private static Fields json(MovePlan plan) {
        return new Fields()
                .with("version", plan.layoutVersion())
                .with("moves", plan.moves().stream().map(ClusterJson::of).toList())
                .with("replicas", plan.replicas())
                .with("wantedReplicas", plan.wantedReplicas())
                .with("safe", plan.isSafe())
                .with("reason", plan.reason())
                .with("plan", plan.id())
                .with(
                        "copies",
                        plan.copies().stream().map(ClusterPlanCommand::json).toList())
                .with("estimatedSeconds", plan.estimate().toSeconds());
    }

    private static Fields json(MovePlan.Copy copy) {
        return new Fields()
                .with("node", copy.node())
                .with("keys", copy.keys())
                .with("bytes", copy.bytes())
                .with("fits", copy.fits());
    }

    private void table(MovePlan plan) {
        PrintStream out = console.out();
        if (plan.moves().isEmpty()) {
            out.println("No partition would move.");
        } else {
            new MovesReport(plan.moves()).table().printTo(out);
            out.println();
            out.println(DisplayText.count(plan.moves().size(), "partition", "partitions") + " would move.");
            plan.copies().forEach(copy -> out.println(MovesReport.sentence(copy)));
            if (plan.estimate().isPositive()) {
                out.println(
                        "This takes about " + DisplayText.span(plan.estimate().toMillis())
                                + " in an idle cluster, and several times as long in a busy one.");
            }
        }
        out.println("Each partition then has " + plan.replicas() + " of " + plan.wantedReplicas()
                + (plan.wantedReplicas() == 1 ? " replica." : " replicas."));
        out.println(
                plan.isSafe()
                        ? "Safe: no acknowledged write is lost, and requests continue."
                        : "Not safe: " + plan.reason() + ".");
    }
}
