package io.dotkv.simulation;

import io.dotkv.simulation.machine.SimulatedEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;

/** Prints the hashes of some traces: the same in every process, whatever its objects' identities and its salts are. */
final class TraceHashes {
    private TraceHashes() {}

    public static void main(String[] arguments) {
        hashes(Integer.parseInt(arguments[0])).forEach(System.out::println);
    }

    static List<String> hashes(int seeds) {
        return LongStream.rangeClosed(201, 200 + seeds)
                .mapToObj(seed -> Run.of(
                        seed,
                        seed % 2 == 0
                                ? RunOptions.defaults()
                                : RunOptions.defaults().withDataLoss().with(SimulatedEngine.LOG)))
                .map(result -> result.seed() + " " + Long.toHexString(result.traceHash()))
                .toList();
    }

    /** The same from another Java virtual machine, in which all objects have one identity hash. */
    static List<String> ofAnotherProcess(int seeds) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=2",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TraceHashes.class.getName(),
                        Integer.toString(seeds))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }
}
