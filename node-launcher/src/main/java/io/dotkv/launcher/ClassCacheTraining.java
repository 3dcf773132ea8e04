package io.dotkv.launcher;

import io.dotkv.cli.api.Console;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The run from which Java learns the classes for its cache: two nodes form a cluster on loopback, and answer the most
 * common commands. {@code dotkv --make-class-cache} starts it, and gives it a folder for their data.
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
        List<String> addresses = freeAddresses();
        String all = String.join(",", addresses);
        for (int index = 0; index < addresses.size(); index++) {
            String node = "node --expect 2 --partitions 2 --listen " + addresses.get(index) + " --seeds " + all;
            String data = "--data=" + Path.of(arguments[0], "node" + index);
            // Where a node cannot run, the cache gets the classes that were needed until then.
            Thread.ofPlatform().start(() -> System.exit(run(node, data)));
        }
        String endpoints = "--endpoint=" + all;
        long start = System.nanoTime();
        while (run("put key value", endpoints) != 0 && System.nanoTime() - start < FORMING_NANOS) {
            Thread.sleep(300);
        }
        COMMANDS.forEach(command -> run(command, endpoints));
        System.exit(0);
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
