package io.dotkv.launcher;

import io.dotkv.cli.api.Console;
import io.dotkv.launcher.node.EmbeddedNode;
import io.dotkv.telemetry.live.OneLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The runs from which Java learns the classes and the profiles of methods for its caches.
 * {@code dotkv --make-class-cache} starts them.
 *
 * <p>With {@code nodes FOLDER PROGRAM…}, three nodes form a cluster on loopback, and the program runs with their
 * endpoints as its last argument. They get Redis commands, also after a handover and a takeover. With {@code profiles}
 * in place of {@code nodes}, they and a single node get enough requests for Java to optimize their code. With
 * {@code commands ENDPOINTS}, the most common commands run.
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

    /** Counts and not times, so that a slow machine learns as much as a fast one. */
    private static final List<String> BENCHMARKS = List.of(
            "--path unary --operations 6000 --value-size 100", "--path stream --operations 30000 --value-size 1024");

    private static final int REDIS_ROUNDS = 100;

    private ClassCacheTraining() {}

    public static void main(String[] arguments) {
        OneLog.install();
        try {
            if (arguments[0].equals("commands")) {
                runCommands("--endpoint=" + arguments[1]);
            } else {
                List<String> program = List.of(arguments).subList(2, arguments.length);
                runNodes(Path.of(arguments[1]), program, arguments[0].equals("profiles"));
            }
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            System.err.println("the training has failed: " + e);
            System.exit(1);
        }
        System.exit(0);
    }

    /** @param failing all nodes but the last, in the order in which they become the home */
    private record TrainedCluster(String endpoints, List<String> redis, List<EmbeddedNode> failing) {}

    private static void runNodes(Path folder, List<String> program, boolean withProfiles)
            throws IOException, InterruptedException {
        List<String> addresses = freeAddresses(8);
        TrainedCluster three = start(folder.resolve("three"), addresses.subList(0, 6), withProfiles ? 16 : 2);
        if (withProfiles) {
            TrainedCluster one = start(folder.resolve("one"), addresses.subList(6, 8), 16);
            await(new ProcessBuilder(with(program, three.endpoints())));
            runBenchmarks(three, one);
        } else {
            await(new ProcessBuilder(with(program, three.endpoints())));
            RedisTraining.run(three.redis(), 1, 1);
        }
        runFaults(three);
    }

    /** Faults come last: Java uses a profile early only if the classes that it names have been initialized. */
    private static void runFaults(TrainedCluster three) throws InterruptedException {
        List<String> survivor = List.of(three.redis().getLast());
        try (EmbeddedNode first = three.failing().get(0);
                EmbeddedNode second = three.failing().get(1)) {
            first.handOver();
            RedisTraining.run(survivor, 1, 1);
            second.stopListening();
            RedisTraining.run(survivor, 1, 1);
        }
    }

    private static void runBenchmarks(TrainedCluster three, TrainedCluster one)
            throws IOException, InterruptedException {
        // The kinds of traffic alternate, so that a profile has seen them all when its method is optimized.
        for (String benchmark : BENCHMARKS) {
            for (TrainedCluster cluster : List.of(three, one)) {
                RedisTraining.run(cluster.redis(), 6 / cluster.redis().size(), REDIS_ROUNDS);
                bench(benchmark + " --endpoint " + cluster.endpoints());
            }
        }
    }

    /** @param addresses the first half is for gRPC, and the second half for Redis */
    private static TrainedCluster start(Path folder, List<String> addresses, int partitions) throws IOException {
        int size = addresses.size() / 2;
        String endpoints = String.join(",", addresses.subList(0, size));
        List<String> redis = addresses.subList(size, 2 * size);
        List<EmbeddedNode> failing = new ArrayList<>();
        for (int index = 0; index < size; index++) {
            String options = "--name n" + index + " --expect " + size + " --partitions " + partitions + " --seeds "
                    + endpoints + " --listen " + addresses.get(index) + " --redis " + redis.get(index);
            String data = "--data=" + folder.resolve("node" + index);
            if (index < size - 1) {
                failing.add(EmbeddedNode.start(with(List.of(options.split(" ")), data), UnaryOperator.identity()));
            } else {
                // Where a node cannot run, the cache gets the classes that were needed until then.
                Thread.ofPlatform().start(() -> System.exit(run("node " + options, data)));
            }
        }
        return new TrainedCluster(endpoints, redis, failing);
    }

    /** In a process of its own, since the code of a client would distort the profiles. */
    private static void bench(String options) throws IOException, InterruptedException {
        String words = "bench --workload mix50 --key-count 2000 --warmup 0 --seconds 300 --timeout 30s " + options;
        ProcessBuilder bench =
                new ProcessBuilder(with(List.of(System.getProperty("dotkv.home") + "/bin/dotkv"), words.split(" ")));
        bench.environment().put("DOTKV_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        await(bench);
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }

    private static void await(ProcessBuilder program) throws IOException, InterruptedException {
        Process process = program.inheritIO().start();
        // A node that fails ends this process, and the folder of the caches must be left alone then.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        if (process.waitFor() != 0) {
            throw new IOException(program.command() + " has ended with " + process.exitValue());
        }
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

    private static List<String> freeAddresses(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1")));
            }
            return sockets.stream()
                    .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                    .toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }
}
