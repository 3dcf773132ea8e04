package io.dotkv.demo;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.process.Program;
import io.dotkv.client.call.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code dotkv demo}. */
@Command(
        name = "demo",
        description = {
            "Starts a cluster on this machine, one process per node, and prints commands to try.",
            "Its console, in a browser, can kill, pause, cut off and add nodes, and cut the links between regions.",
            "The nodes listen on the loopback address only. Ctrl-C stops all nodes; they also stop when "
                    + "this process ends."
        },
        exitCodeList = {
            "0:the nodes ran until they were stopped",
            "2:usage: invalid command line",
            "4:unavailable: a port is in use",
            "7:internal: a node did not start"
        })
public final class DemoCommand extends ConsoleCommand {
    private static final int USUAL_PORT = 3001;
    private static final int USUAL_REDIS_PORT = 6381;
    private static final String STRICT_OPTION = "--redis-strict-database";

    /** A probe of the failure detector waits for 500 ms. */
    private static final Duration LONGEST_DELAY = Duration.ofMillis(400);

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data folder, with a subfolder for each node; it is kept afterwards. Default: a "
                    + "temporary folder.")
    private @Nullable Path data;

    private volatile boolean ended;

    @Option(
            names = "--nodes",
            paramLabel = "COUNT",
            description = "Number of nodes, 1 to 9; with --regions, in each region. Default: ${DEFAULT-VALUE}.")
    private int nodes = 3;

    @Option(
            names = "--regions",
            paramLabel = "COUNT",
            description = "Number of regions, 2 or 3. Their names are eu, us and ap. Default: no regions.")
    private @Nullable Integer regions;

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            description =
                    "Time added to each round trip between two regions, such as 80ms; at most 400ms. Default: none.")
    private @Nullable Duration delay;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "3001",
            description = "Port of the first node; the others use the next ports. Default: ${DEFAULT-VALUE}.")
    private int port = USUAL_PORT;

    @Option(
            names = "--metrics-port",
            paramLabel = "PORT",
            description = "Port for the metrics of the first node; the others use the next ports. Default: off.")
    private int metricsPort;

    @Option(
            names = "--redis-port",
            paramLabel = "PORT",
            description = "Redis port of the first node; the others use the next ports, and 0 opens none. Default: "
                    + "6381 if the ports are free and --port is 3001, else none.")
    private @Nullable Integer redisPort;

    @Option(
            names = STRICT_OPTION,
            paramLabel = "N|none",
            description = "Number of the Redis database with the strict keys: 1 to 15, or none. Default: at first 1.")
    private @Nullable String strictDatabase;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkRegions();
        refuse(
                nodes < 1 || nodes > DemoNode.MOST || port < 1 || port + total() > 65_536,
                "--nodes is 1 to 9, and the ports from --port on must exist");
        refuse(metricsPort < 0 || metricsPort + total() > 65_536, "the ports from --metrics-port on must exist");
        refuse(
                redisPort != null && (redisPort < 0 || redisPort > 65_536 - total()),
                "the ports from --redis-port on must exist");
        refuse(
                strictDatabase != null && !strictDatabase.matches("[1-9]|1[0-5]|none"),
                STRICT_OPTION + " is 1 to 15, or none");
        Optional<Program> program = Program.running();
        if (program.isEmpty()) {
            console.say("the demo starts more dotkv processes, and their start script was not found.");
            return ExitCode.INTERNAL;
        }
        if (!areFree(port, "--port") || (redisPort != null && redisPort != 0 && !areFree(redisPort, "--redis-port"))) {
            return ExitCode.UNAVAILABLE;
        }
        return run(program.get(), data == null ? Files.createTempDirectory("dotkv-demo-") : data.toAbsolutePath());
    }

    private void checkRegions() {
        refuse(regions != null && (regions < 2 || regions > DemoRegions.NAMES.size()), "--regions is 2 or 3");
        refuse(
                regions != null && nodes > DemoNode.MOST / regions,
                "a demo has at most " + DemoNode.MOST + " nodes, and --nodes counts those of each region");
        refuse(delay != null && regions == null, "--delay is the round trip between regions, so it needs --regions");
        refuse(
                delay != null && delay.compareTo(LONGEST_DELAY) > 0,
                "--delay is at most " + LONGEST_DELAY.toMillis() + "ms, because nodes take a slower peer for dead");
    }

    /** The number of nodes in all regions. */
    private int total() {
        return regions == null ? nodes : nodes * regions;
    }

    private DemoNode placed(DemoNode node) {
        return regions == null
                ? node
                : node.in(DemoRegions.NAMES.get((node.listen().port() - port) / nodes));
    }

    private boolean areFree(int first, String option) {
        OptionalInt taken = firstTaken(first);
        taken.ifPresent(each -> console.say("port " + each + " of " + DemoNode.LOOPBACK
                + " is in use, perhaps by another demo; stop it, or choose other ports with " + option + "."));
        return taken.isEmpty();
    }

    private OptionalInt firstTaken(int first) {
        return IntStream.range(first, first + total()).filter(DemoNode::isTaken).findFirst();
    }

    /** 0 for none. A demo on other ports is a second one, and leaves the usual Redis ports to the first. */
    private int firstRedisPort() {
        if (redisPort != null || port != USUAL_PORT) {
            return redisPort == null ? 0 : redisPort;
        }
        OptionalInt taken = firstTaken(USUAL_REDIS_PORT);
        taken.ifPresent(each -> console.say(
                "port " + each + " is in use, so the nodes have no Redis ports; choose others with --redis-port."));
        return taken.isEmpty() ? USUAL_REDIS_PORT : 0;
    }

    private DemoNode with(DemoNode node, String option, int first) {
        return first == 0 ? node : node.with(option, first + node.listen().port() - port);
    }

    private int run(Program program, Path folder) throws IOException, InterruptedException {
        Files.createDirectories(folder);
        int firstRedis = firstRedisPort();
        List<DemoNode> plan = plan(total(), port, folder).stream()
                .map(this::placed)
                .map(node -> with(with(node, "--metrics", metricsPort), "--redis", firstRedis))
                .toList();
        Demo demo = new Demo(
                console, program, folder, strictDatabase == null ? List.of() : List.of(STRICT_OPTION, strictDatabase));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(demo, folder), "demo-end"));
        console.out()
                .println("Starting " + total() + (total() == 1 ? " node" : " nodes")
                        + (regions == null ? "" : " in " + regions + " regions") + "; data in " + folder
                        + (data == null ? ", deleted at the end." : "."));
        console.out().flush();
        boolean started = demo.start(plan, delay == null ? Duration.ZERO : delay);
        if (started) {
            new Introduction(console, program).print(demo.founders());
            demo.watch();
        }
        ended = true;
        return started ? ExitCode.OK : ExitCode.INTERNAL;
    }

    /** To be stopped by a signal is how a demonstration ends well, and its exit code is not the signal's. */
    private void end(Demo demo, Path folder) {
        boolean told = !ended;
        demo.stop();
        if (data == null) {
            delete(folder);
        }
        if (told) {
            console.out().flush();
            Runtime.getRuntime().halt(ExitCode.OK);
        }
    }

    static List<DemoNode> plan(int nodes, int port, Path folder) {
        List<DemoNode> plan = new ArrayList<>();
        for (int index = 0; index < nodes; index++) {
            String name = "n" + (index + 1);
            plan.add(new DemoNode(name, new Endpoint(DemoNode.LOOPBACK, port + index), folder.resolve(name)));
        }
        return plan;
    }

    private void delete(Path folder) {
        try {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException stillInUse) {
            console.say(folder + " could not be deleted, and holds the key of the cluster: " + stillInUse.getMessage());
        }
    }
}
