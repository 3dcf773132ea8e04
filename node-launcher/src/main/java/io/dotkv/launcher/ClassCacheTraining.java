package io.dotkv.launcher;

import io.dotkv.cli.api.Console;
import io.dotkv.telemetry.live.OneLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The runs from which Java learns the classes for its caches. {@code dotkv --make-class-cache} starts them.
 *
 * <p>With {@code nodes FOLDER PROGRAM…}, two nodes form a cluster on loopback, and the program runs with their
 * endpoints as its last argument. With {@code commands ENDPOINTS}, the most common commands run.
 */
public final class ClassCacheTraining {
    private static final long FORMING_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final List<String> COMMANDS = List.of(
            "get key",
            "update counted counter add 1",
            "strict put key value",
            "scan --output json",
            "delete key",
            "cluster status");

    private ClassCacheTraining() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        OneLog.install();
        if (arguments[0].equals("nodes")) {
            runNodes(Path.of(arguments[1]), List.of(arguments).subList(2, arguments.length));
        } else {
            runCommands("--endpoint=" + arguments[1]);
        }
        System.exit(0);
    }

    private static void runNodes(Path folder, List<String> program) throws IOException, InterruptedException {
        List<String> addresses = freeAddresses();
        String all = String.join(",", addresses);
        for (int index = 0; index < addresses.size(); index++) {
            String node = "node --expect 2 --partitions 2 --listen " + addresses.get(index) + " --seeds " + all;
            String data = "--data=" + folder.resolve("node" + index);
            // Where a node cannot run, the cache gets the classes that were needed until then.
            Thread.ofPlatform().start(() -> System.exit(run(node, data)));
        }
        Process commands = new ProcessBuilder(
                        Stream.concat(program.stream(), Stream.of(all)).toList())
                .inheritIO()
                .start();
        // A node that fails ends this process, and the folder of the caches must be left alone then.
        Runtime.getRuntime().addShutdownHook(new Thread(commands::destroyForcibly));
        commands.waitFor();
    }

    private static void runCommands(String endpoints) throws InterruptedException {
        long start = System.nanoTime();
        while (run("put key value", endpoints) != 0 && System.nanoTime() - start < FORMING_NANOS) {
            Thread.sleep(300);
        }
        COMMANDS.forEach(command -> run(command, endpoints));
    }

    private static int run(String words, String last) {
        return Dotkv.run(
                Console.ofProcess(),
                Stream.concat(Stream.of(words.split(" ")), Stream.of(last)).toArray(String[]::new));
    }

    private static List<String> freeAddresses() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        try (ServerSocket one = new ServerSocket(0, 1, loopback);
                ServerSocket other = new ServerSocket(0, 1, loopback)) {
            return List.of("127.0.0.1:" + one.getLocalPort(), "127.0.0.1:" + other.getLocalPort());
        }
    }
}
