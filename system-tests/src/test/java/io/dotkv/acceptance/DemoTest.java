package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.dotkv.kernel.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demonstration as a person runs it: by the start script, in a process of its own. */
@Tag("acceptance")
final class DemoTest {
    private final Path folder;
    private final Path said;
    private final int port = Ports.free(3);
    private final List<Process> started = new ArrayList<>();

    DemoTest(@TempDir Path folder) {
        this.folder = folder;
        this.said = folder.resolve("demo.out");
    }

    @AfterEach
    void killEverything() {
        for (Process process : started) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** A temporary folder of the demonstration is in that of the test. */
    private Process start(Path output, String... arguments) {
        Process process =
                Program.start(List.of("env", "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=" + folder), output, output, arguments);
        started.add(process);
        return process;
    }

    private Process startDemo(String... options) throws IOException {
        Files.deleteIfExists(said);
        Process demo =
                start(said, ObjectArrays.concat(new String[] {"demo", "--port", "" + port}, options, String.class));
        Calls.await("the demonstration serves", () -> !demo.isAlive() || hasSaid("Ctrl-C stops all of them."));
        assertThat(demo.isAlive()).as(() -> Program.tail(said)).isTrue();
        return demo;
    }

    private boolean hasSaid(String text) {
        return lines().stream().anyMatch(line -> line.contains(text));
    }

    private List<String> lines() {
        try {
            return Files.readAllLines(said);
        } catch (IOException notYet) {
            return List.of();
        }
    }

    /** Runs a command, which must succeed; the end of what it wrote. */
    private String run(String line) throws IOException {
        Path output = Files.createTempFile(folder, "command", ".out");
        assertThat(Program.waitFor(start(output, (line + " --timeout 1m").split(" "))))
                .as(() -> Program.tail(output))
                .isZero();
        return Program.tail(output);
    }

    /** The first group of the first match in what the demonstration has said. */
    private String said(String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(String.join("\n", lines()));
        assertThat(matcher.find()).as("%s in %s", pattern, lines()).isTrue();
        return matcher.group(1);
    }

    private String endpoint(int number) {
        return "localhost:" + (port + number - 1);
    }

    @Test
    @Tag("soak")
    void aNodeIsKilledStartedAgainByThePrintedCommandAndStoppedWithTheRest() throws Exception {
        Process demo = startDemo();
        Path data = Path.of(said("data in ([^,]*),"));
        assertThat(data).isDirectory();
        Calls.command(endpoint(1), "put", "k", "v", "--consistency", "all", "--retry", "--timeout", "1m");
        long victim = Long.parseLong(said("kill -9 (\\d+)"));

        ProcessHandle.of(victim).orElseThrow().destroyForcibly();

        Calls.await(
                "the end of n2 is reported, with its command",
                () -> hasSaid("n2 (process " + victim + ") was ended by signal 9")
                        && lines().getLast().strip().startsWith(Program.SCRIPT + " "));
        assertThat(run("get k --output raw --endpoint " + endpoint(3))).endsWith("v");
        String[] restart = lines().getLast().strip().split(" ", -1);
        Process again = start(folder.resolve("n2-again.log"), Arrays.copyOfRange(restart, 1, restart.length));
        Calls.await("the return of n2 is reported", () -> hasSaid("n2 serves again."));

        List<ProcessHandle> nodes = new ArrayList<>(demo.descendants().toList());
        assertThat(nodes).hasSize(2);
        nodes.add(again.toHandle());
        demo.destroy();
        assertThat(Program.waitFor(demo)).isZero();
        assertThat(nodes).as("the demonstration waits for all of them").noneMatch(ProcessHandle::isAlive);
        assertThat(data).doesNotExist();
    }

    @Test
    void aNamedFolderKeepsTheDataAndTheNodesGoWhenTheDemonstrationIsKilled() throws Exception {
        String[] options = {"--nodes", "1", "--data", folder.resolve("data").toString()};
        Process first = startDemo(options);
        Calls.command(endpoint(1), "put", "k", "v", "--timeout", "1m");
        first.destroy();
        assertThat(Program.waitFor(first)).isZero();

        Process second = startDemo(options);
        assertThat(Calls.command(endpoint(1), "get", "k", "--output", "raw", "--timeout", "1m"))
                .isEqualToIgnoringWhitespace("v");
        List<ProcessHandle> nodes = second.descendants().toList();
        assertThat(nodes).hasSize(1);
        second.destroyForcibly();

        Calls.await("its node stops", () -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    }

    @Test
    void aTakenPortIsSaid() throws Exception {
        try (ServerSocket taken = new ServerSocket(port + 1, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThat(Program.waitFor(start(said, "demo", "--port", "" + port)))
                    .isEqualTo(4);

            assertThat(hasSaid("port " + taken.getLocalPort() + " of 127.0.0.1 is in use"))
                    .isTrue();
        }
    }

    @Test
    @Tag("soak")
    void aClusterIsComparedWithTheFloor() throws Exception {
        try (RunningCluster cluster = new RunningCluster()) {
            assertThat(run("bench --floor --workload mix50 --key-count 100 --warmup 0 --operations 500 --in-flight 16"
                            + " --output json --endpoint " + cluster.endpoints()))
                    .contains("\"failures\":0", "\"ratioToFloor\":", "\"nodesCpuMicrosPerOperation\":");
        }
    }
}
