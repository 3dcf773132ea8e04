package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.Distribution;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.UnlockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code dotkv lock} around real jobs. What concerns its own process is tried through the start script. */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@ExtendWith(SharedNode.class)
class LockCommandTest {
    /** Writes its process id to NAME.pid, and runs as long as that file exists. A second argument is its trap. */
    private static final String WORKER = """
            #!/bin/sh
            trap "${2:--}" TERM
            echo $$ >"$1.new" && mv "$1.new" "$1.pid"
            while [ -e "$1.pid" ]; do sleep 0.05; done
            """;

    @AutoClose
    private final Relay node = new Relay();

    private final String name = "job-" + UUID.randomUUID();

    @TempDir
    private Path folder;

    private Distribution program;

    @BeforeEach
    void install() throws IOException {
        program = Distribution.in(folder);
        program.script("worker", WORKER);
    }

    @AfterEach
    void endWorkers() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path pid :
                    files.filter(file -> file.toString().endsWith(".pid")).toList()) {
                Files.delete(pid);
            }
        }
    }

    private Run lock(String options, String... command) {
        return Run.of(Stream.concat(
                        Stream.of(("lock " + name + " -e " + node.endpoint() + " " + options + " --").split(" ")),
                        Stream.of(command))
                .toArray(String[]::new));
    }

    private CompletableFuture<Run> inBackground(String options, String lines) {
        return CompletableFuture.supplyAsync(
                () -> lock(options, "bash", "-c", "cd " + folder + " && exec >log 2>&1 </dev/null; " + lines),
                task -> Thread.ofPlatform().daemon().start(task));
    }

    /** Runs {@code dotkv lease} at the node itself. */
    private static Run lease(String... words) {
        return Run.of(Stream.concat(
                        Stream.of(
                                "lease", "-t", "1m", "-e", SharedNode.endpoint().toString()),
                        Stream.of(words))
                .toArray(String[]::new));
    }

    /** Lets somebody else hold the lock; the lease. */
    private String heldByAnother() {
        String lease = lease("grant", "--ttl", "5m").out().strip();
        assertThat(lease("lock", lease, name).exitCode()).isZero();
        return lease;
    }

    /** Those with which the command has asked for the lock. */
    private List<String> leases() {
        return node.received(LockRequest.class).stream()
                .map(LockRequest::getLease)
                .toList();
    }

    private static void revoke(String lease) {
        assertThat(lease("revoke", lease).exitCode()).isZero();
    }

    private String wrapper() {
        return "dotkv lock " + name + " --ttl 5m -t 2m -e " + node.endpoint();
    }

    private static void await(String what, BooleanSupplier condition) {
        Until.isTrue(Duration.ofMinutes(3), what, condition);
    }

    private void awaitFile(String name) {
        await(name + " exists", () -> Files.exists(folder.resolve(name)));
    }

    private boolean works(String worker) {
        try {
            String pid = Files.readString(folder.resolve(worker + ".pid")).strip();
            return Files.readString(Path.of("/proc", pid, "cmdline")).contains("worker");
        } catch (IOException gone) {
            return false;
        }
    }

    private static void signal(Process process, String name) throws Exception {
        assertThat(new ProcessBuilder("bash", "-c", "kill -" + name + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void theExitCodeIsThatOfTheCommandAsAShellTellsIt() throws Exception {
        String options = "--ttl 5m -t 1m";
        assertThat(lock(options, "sh", "-c", "exit $((DOTKV_LOCK_TOKEN > 0 ? 42 : 1))")
                        .exitCode())
                .isEqualTo(42);
        assertThat(lock(options, "sh", "-c", "kill -KILL $$").exitCode()).isEqualTo(137);
        assertThat(lock(options, program.script("plain", "exit $1").toString(), "9")
                        .exitCode())
                .isEqualTo(9);
        assertThat(lock(options, Files.createFile(folder.resolve("data")).toString())
                        .exitCode())
                .isEqualTo(126);
        Run missing = lock(options, "no-such-program");
        assertThat(missing.exitCode()).isEqualTo(127);
        assertThat(missing.err()).isEqualTo("dotkv: no-such-program: command not found\n");
        assertThat(leases())
                .isNotEmpty()
                .allMatch(lease -> lease("keep-alive", lease).exitCode() == 6, "has ended");
    }

    @Test
    void withNoWaitItAsksOnce() {
        var _ = heldByAnother();
        assertThat(lock("--no-wait -t 1m", "true").exitCode()).isEqualTo(12);
        assertThat(leases()).hasSize(1);
        assertThat(lock("--no-wait --wait 1s", "true").exitCode()).isEqualTo(2);
    }

    @Test
    void aStandbyOutlastsAnOutageAndTheEndOfItsLease() throws Exception {
        String other = heldByAnother();
        var _ = lock("--no-wait -t 1m", "true"); // loads the classes of both sides
        node.atOperation = operation -> {
            if (operation instanceof LockRequest request && request.hasWait()) {
                node.failWith(Fault.UNAVAILABLE);
            }
        };
        CompletableFuture<Run> standby = inBackground("--ttl 5m -t 2s", "exit 42");
        await("a call has used up its tries", () -> leases().size() > 11 || standby.isDone());

        revoke(leases().getLast());
        revoke(other);
        node.atOperation = _ -> {};
        node.failWith(Fault.NONE);
        assertThat(standby.get().exitCode()).as(standby.get().err()).isEqualTo(42);
        assertThat(standby.get().err()).contains("Still waiting for the lock.");
    }

    @Test
    void aLostLeaseEndsOrphansAndWorkersThatIgnoreTheSignalOrHaveLeftTheGroup() throws Exception {
        CompletableFuture<Run> holder = inBackground(
                "--ttl 15s -t 1m", "(./worker orphan &); ./worker deaf : & set -m; ./worker outside & wait");
        List<String> workers = List.of("orphan", "deaf", "outside");
        workers.forEach(worker -> awaitFile(worker + ".pid"));
        revoke(leases().getLast());
        assertThat(holder.get().exitCode()).isEqualTo(13);
        await("all workers are gone", () -> workers.stream().noneMatch(this::works));
    }

    @Test
    void whatACommandLeavesBehindOnPurposeGoesOnAndIsReported() throws Exception {
        Run run = inBackground("--ttl 5m -t 1m", "./worker daemon & until [ -e daemon.pid ]; do sleep 0.05; done")
                .get();
        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).contains("they go on without the lock");
        assertThat(works("daemon")).isTrue();
    }

    @Test
    void signalsArePassedOnAndTheLockIsHeldUntilAllHaveCleanedUp() throws Exception {
        program.script("job", """
                #!/bin/bash
                for signal in USR1 QUIT USR2 ALRM; do trap "touch $signal" $signal; done
                trap 'exit 3' TERM
                ./worker slow 'sleep 1.5; touch clean; exit' &
                while [ -e job ]; do sleep 0.05; done
                """);
        AtomicBoolean wasClean = new AtomicBoolean();
        node.atOperation = operation -> {
            if (operation instanceof UnlockRequest) {
                wasClean.set(Files.exists(folder.resolve("clean")));
            }
        };
        Process wrapper = program.start("exec " + wrapper() + " -- ./job");
        awaitFile("slow.pid");
        for (String each : List.of("USR1", "QUIT", "USR2", "ALRM")) {
            signal(wrapper, each);
            awaitFile(each);
        }
        signal(wrapper, "TERM");
        assertThat(program.ended(wrapper).exitCode()).isEqualTo(3);
        assertThat(wasClean).isTrue();
        assertThat(leases())
                .isNotEmpty()
                .allMatch(lease -> lease("keep-alive", lease).exitCode() == 6, "has ended");
    }

    @Test
    void aJobDoesNotOutliveAKilledWrapper() throws Exception {
        Process wrapper = program.start("exec " + wrapper() + " --grace 100ms -- sh -c './worker deaf :; exit'");
        awaitFile("deaf.pid");
        wrapper.destroyForcibly();
        await("the worker is gone", () -> !works("deaf"));
    }

    @Test
    void theJobHasTheEnvironmentFilesAndLimitsOfTheCaller() throws Exception {
        StringBuilder scripts = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder.resolve("dist"))) {
            for (Path file : files.filter(file -> file.toString().matches(".*(/dotkv|\\.sh)"))
                    .toList()) {
                scripts.append(Files.readString(file));
            }
        }
        String everyWord = Pattern.compile("\\b(?!dotkv_)[a-z][a-z_]+\\b")
                .matcher(scripts)
                .results()
                .map(MatchResult::group)
                .distinct()
                .collect(Collectors.joining("=mine ", "", "=mine"));
        program.script("show", """
                #!/bin/bash
                env | grep -aEv '^(_|SHLVL|DOTKV_LOCK_TOKEN)=' | sort
                ulimit -n
                ls /proc/self/fd
                cat - /dev/fd/7
                """);
        Run run = program.run("export LC_ALL=C BYTES=$'\\xff' " + everyWord + "; ulimit -Sn 900\n"
                + "./show <<<in 7<<<seven >plain\n"
                + wrapper() + " -- ./show <<<in 7<<<seven >locked\n"
                + "diff -a plain locked && tail -2 locked");
        assertThat(run.out()).as(run.err()).isEqualTo("in\nseven\n");
    }

    @Test
    void aJobCanReadTheTerminalAndTheCallerGetsItBack() throws Exception {
        assumeTrue(program.run("script -V").exitCode() == 0, "script of util-linux makes the terminal");
        program.script(
                "session",
                "#!/bin/sh\n" + wrapper() + " -- sh -c 'read word; echo job $word'\nread word; echo caller $word\n");
        Run run = program.run("printf 'one\\ntwo\\n' | script -qec ./session /dev/null");
        assertThat(run.out()).contains("job one", "caller two");
    }
}
