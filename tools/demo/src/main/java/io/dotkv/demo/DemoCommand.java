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
            "Its console, in a browser, can kill, pause, cut off and add nodes.",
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
            description = "Number of nodes, 1 to 9. Default: ${DEFAULT-VALUE}.")
    private int nodes = 3;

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
        refuse(
                nodes < 1 || nodes > DemoNode.MOST || port < 1 || port + nodes > 65_536,
                "--nodes is 1 to 9, and the ports from --port on must exist");
        refuse(metricsPort < 0 || metricsPort + nodes > 65_536, "the ports from --metrics-port on must exist");
        refuse(
                redisPort != null && (redisPort < 0 || redisPort > 65_536 - nodes),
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

    private boolean areFree(int first, String option) {
        OptionalInt taken = firstTaken(first);
        taken.ifPresent(each -> console.say("port " + each + " of " + DemoNode.LOOPBACK
                + " is in use, perhaps by another demo; stop it, or choose other ports with " + option + "."));
        return taken.isEmpty();
    }

    private OptionalInt firstTaken(int first) {
        return IntStream.range(first, first + nodes).filter(DemoNode::isTaken).findFirst();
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
        List<DemoNode> plan = plan(nodes, port, folder).stream()
                .map(node -> with(with(node, "--metrics", metricsPort), "--redis", firstRedis))
                .toList();
        Demo demo = new Demo(
                console, program, folder, strictDatabase == null ? List.of() : List.of(STRICT_OPTION, strictDatabase));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(demo, folder), "demo-end"));
        console.out()
                .println("Starting " + nodes + (nodes == 1 ? " node" : " nodes") + "; data in " + folder
                        + (data == null ? ", deleted at the end." : "."));
        console.out().flush();
        boolean started = demo.start(plan);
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
