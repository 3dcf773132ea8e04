package io.dotkv.cli.cluster;

import com.google.common.base.Joiner;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.AsyncClusterAdmin;
import io.dotkv.client.admin.cluster.ClusterHealth;
import io.dotkv.client.admin.cluster.ClusterInfo;
import io.dotkv.client.admin.cluster.HealthVerdict;
import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.cluster.RegionInfo;
import io.dotkv.client.admin.security.SecurityStatus;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv cluster status}. */
@Command(
        name = "status",
        description = "Asks every endpoint and every member for its status, and reports what the cluster can serve.",
        footer = {
            "%n--output raw prints the result only.",
            "LACKS is the number of events that other nodes have and this node lacks, with the age of the "
                    + "oldest; \"not known\" if no recent report exists.",
            "With regions, the result holds for the region of the first endpoint that answers. LAG is the age of the oldest write of one region that no majority in the other has."
        },
        exitCodeList = {
            "0:the cluster meets --require",
            ExitCode.LINE_USAGE,
            "4:unavailable: no node answers, no cluster has formed, or some partition lacks a majority",
            "6:refused: the endpoints belong to different clusters",
            ExitCode.LINE_INTERNAL,
            "10:with --require whole: all partitions have a majority, and some replica is missing, has no vote, or cannot be seen"
        })
final class ClusterStatusCommand extends ConsoleCommand {
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The condition that a monitor requires of a cluster. */
    enum Requirement {
        /** Every partition has a majority of its replicas. */
        QUORUM,
        /** Every partition has a majority of its replicas in the region of the endpoint. Without regions, QUORUM. */
        LOCAL_QUORUM,
        /** Every partition has all of its replicas. */
        WHOLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--watch",
            description = "Show the status every 2 seconds, until Ctrl-C or until no endpoint answers.")
    private boolean watch;

    @Option(
            names = "--require",
            paramLabel = "WHAT",
            defaultValue = "quorum",
            description =
                    "What exit code 0 requires: quorum, a majority of the replicas of every partition; "
                            + "local_quorum, a majority of those in the region of the endpoint; whole, all replicas. Default: ${DEFAULT-VALUE}.")
    private Requirement requirement = Requirement.QUORUM;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        try (DotKv db = options.open()) {
            int exitCode = report(db);
            while (watch && exitCode != ExitCode.REFUSED) {
                console.out().flush();
                LockSupport.parkNanos(WATCH_NANOS);
                exitCode = report(db);
            }
            return exitCode;
        }
    }

    private int report(DotKv db) {
        // The calls run side by side, so they wait only once for a member that hangs.
        CompletableFuture<SecurityStatus> security =
                db.admin().async().security().status().toCompletableFuture();
        CompletableFuture<RegionInfo> regions =
                db.admin().async().cluster().regions().toCompletableFuture();
        CompletableFuture<List<String>> homes =
                db.admin().async().cluster().homes().toCompletableFuture();
        CompletableFuture<List<String>> databases = regions.thenCompose(info -> databaseNotes(info, db));
        CompletableFuture<AdviceReport> advice = AdviceReport.ask(db);
        ClusterHealth health;
        try {
            health = db.admin().cluster().health();
        } catch (RefusedException refused) {
            if (!refused.reason().equals("DIFFERENT_CLUSTERS")) {
                throw refused;
            }
            tellApart(db);
            return ExitCode.REFUSED;
        }
        show(
                health,
                new SecurityReport(result(security)),
                RegionOverview.withLinks(result(regions), db),
                result(homes),
                result(databases),
                result(advice));
        HealthVerdict verdict = health.verdict();
        int failing = requirement == Requirement.LOCAL_QUORUM ? verdict.withoutLocalQuorum() : verdict.withoutQuorum();
        if (verdict.standing() == HealthVerdict.Standing.FORMING || failing > 0) {
            return ExitCode.UNAVAILABLE;
        }
        return requirement != Requirement.WHOLE || health.status().isWhole() ? ExitCode.OK : ExitCode.NOT_WHOLE;
    }

    /** A node of an older release refuses the question, and its databases have no regions. */
    private static CompletionStage<List<String>> databaseNotes(RegionInfo regions, DotKv db) {
        AsyncClusterAdmin cluster = db.admin().async().cluster();
        return regions.isOn()
                ? cluster.databases()
                        .thenApply(DatabaseReport::new)
                        .thenCombine(cluster.contestedDatabases(), DatabaseReport::notes)
                        .exceptionally(_ -> List.of())
                : CompletableFuture.completedFuture(List.of());
    }

    /** Waits for a call, and fails as its blocking form does. */
    static <T> T result(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof DotKvException failure ? failure : failed;
        }
    }

    private void tellApart(DotKv db) {
        SortedMap<String, List<Endpoint>> clusters = new TreeMap<>();
        for (Endpoint endpoint : db.endpoints()) {
            try {
                ClusterInfo cluster = db.at(endpoint).admin().cluster().info();
                if (cluster.isFormed()) {
                    clusters.computeIfAbsent(cluster.clusterId(), _ -> new ArrayList<>())
                            .add(endpoint);
                }
            } catch (NotAppliedException unanswered) {
                // It tells of no cluster.
            }
        }
        console.say("the endpoints belong to " + clusters.size() + " different clusters; ask about one at a time: "
                + clusters.values().stream()
                        .map(each -> "--endpoint " + Joiner.on(',').join(each))
                        .collect(Collectors.joining(" or ")));
    }

    private void show(
            ClusterHealth health,
            SecurityReport security,
            RegionOverview regions,
            List<String> homes,
            List<String> databases,
            AdviceReport advice) {
        String verdict = health.verdict().text();
        switch (output.form()) {
            case RAW -> console.out().println(verdict);
            case JSON -> {
                var status = advice.addTo(
                        ClusterStatusJson.of(health, security, regions).with("homes", homes));
                console.out().println(Json.of(databases.isEmpty() ? status : status.with("databaseNotes", databases)));
            }
            case TABLE -> {
                if (watch) {
                    console.clearScreen();
                }
                new ClusterStatusTable(health.status(), security, regions).printTo(console.out());
                homes.forEach(home -> console.out().println(sentence(home, regions.regions())));
                databases.forEach(console.out()::println);
                advice.inBrief().forEach(console.out()::println);
                unreachedMembers(health).forEach(console.out()::println);
                health.verdict().warning().ifPresent(console.out()::println);
                console.out().println(verdict);
            }
        }
    }

    private static String sentence(String home, RegionInfo regions) {
        return home + " is the home" + (regions.isOn() ? " of the region " + regions.regionOf(home) : "")
                + ", which runs the Redis commands.";
    }

    /** Explains the members that the table shows as up, and the verdict as down. */
    private static Stream<String> unreachedMembers(ClusterHealth health) {
        HealthVerdict verdict = health.verdict();
        if (verdict.regional().filter(here -> !here.unreached().isEmpty()).isPresent()) {
            return Stream.empty();
        }
        return health.status().nodes().stream()
                .filter(node -> node.storage().isPresent())
                .map(NodeReport::node)
                .filter(node -> verdict.availability()
                        .filter(all -> all.down().contains(node))
                        .isPresent())
                .map(node -> node + " answers this command, but " + verdict.node() + " does not reach it.");
    }
}
