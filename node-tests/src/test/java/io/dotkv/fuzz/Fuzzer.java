package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.rest;
import static io.dotkv.fuzz.FuzzSteps.same;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs Jazzer in a process of its own, and is its entry point there. */
public final class Fuzzer {
    /** All targets in one process. The first byte of an input selects one. */
    static final String ALL = "all";

    /** A defect that random input does not find without guidance. */
    static final String PLANTED = "planted";

    private static final String INSTRUMENTED =
            "io.dotkv.**:com.google.gson.stream.**:com.google.protobuf.util.**:com.nimbusds.jwt.**";
    private static final String EXCLUDED =
            "io.dotkv.proto.**:io.dotkv.launcher.fuzz.Message**:io.dotkv.fuzz.FuzzTarget**";

    private static FuzzTarget.Decoder decoder = _ -> {};

    /** @param output the end of Jazzer's output, with the stack trace and the input of a finding */
    record Report(boolean isClean, Duration cpu, int edges, String output) {}

    private Fuzzer() {}

    public static void fuzzerInitialize(String[] arguments) {
        FuzzTarget[] targets = FuzzTarget.values();
        decoder = switch (arguments[0]) {
            case ALL ->
                input -> targets[input.length == 0 ? 0 : Math.floorMod(input[0], targets.length)].accepts(rest(input));
            case PLANTED ->
                input -> same(false, () -> new String(input, StandardCharsets.UTF_8).equals("planted defect"));
            default -> FuzzTarget.named(arguments[0])::accepts;
        };
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        decoder.decode(input);
    }

    /** Runs until Jazzer ends or has used the CPU time. Its log and findings go to the folder. */
    static Report run(String target, Path folder, Duration budget, String... options)
            throws IOException, InterruptedException {
        Path temporary = Files.createTempDirectory(folder.toAbsolutePath(), "tmp");
        Path log = folder.resolve("log");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Djava.io.tmpdir=" + temporary,
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:-OmitStackTraceInFastThrow",
                "-XX:TieredStopAtLevel=" + (budget.toSeconds() > 60 ? 4 : 1),
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + Fuzzer.class.getName(),
                "--target_args=" + target,
                "--instrumentation_includes=" + INSTRUMENTED,
                "--instrumentation_excludes=" + EXCLUDED,
                "--custom_hook_includes=" + INSTRUMENTED,
                "--custom_hook_excludes=" + EXCLUDED,
                "--reproducer_path=" + folder,
                "-artifact_prefix=" + folder + "/",
                // Operands of comparisons count as coverage, which reaches the bounds of numbers.
                "-use_value_profile=" + (budget.toSeconds() > 60 ? 1 : 0),
                "-max_len=" + FuzzTarget.MAX_INPUT_BYTES,
                "-timeout=" + Integer.getInteger("dotkv.fuzz.timeout", 60)));
        command.addAll(List.of(options));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Duration cpu = Duration.ZERO;
            while (!process.waitFor(100, TimeUnit.MILLISECONDS) && cpu.compareTo(budget) < 0) {
                cpu = process.info().totalCpuDuration().orElse(cpu);
            }
            boolean hasFailed = !process.isAlive() && process.exitValue() != 0;
            String output = Files.readString(log, StandardCharsets.ISO_8859_1);
            int edges = Pattern.compile("cov: (\\d+)")
                    .matcher(output)
                    .results()
                    .mapToInt(found -> Integer.parseInt(found.group(1)))
                    .max()
                    .orElse(0);
            return new Report(
                    !hasFailed && !output.contains("== Java Exception"),
                    cpu,
                    edges,
                    output.substring(Math.max(0, output.length() - 8000)));
        } finally {
            // On SIGTERM, Jazzer would save its current input as a crash.
            process.destroyForcibly().waitFor();
            MoreFiles.deleteRecursively(temporary, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
