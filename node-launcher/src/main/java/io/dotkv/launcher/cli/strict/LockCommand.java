package io.dotkv.launcher.cli.strict;

import com.google.common.collect.Comparators;
import com.google.protobuf.util.Durations;
import io.dotkv.launcher.cli.format.Console;
import io.dotkv.launcher.cli.format.ConsoleCommand;
import io.dotkv.launcher.cli.format.DisplayText;
import io.dotkv.launcher.cli.format.ExitCode;
import io.dotkv.launcher.cli.format.Json;
import io.dotkv.launcher.cli.format.Table;
import io.dotkv.launcher.cli.format.UsageException;
import io.dotkv.launcher.cli.option.ClientOptions;
import io.dotkv.launcher.cli.option.DurationConverter;
import io.dotkv.launcher.cli.option.OutputOption;
import io.dotkv.launcher.client.CallFailed;
import io.dotkv.launcher.client.Client;
import io.dotkv.launcher.output.Interruption;
import io.dotkv.proto.strict.v1.GetHoldersRequest;
import io.dotkv.proto.strict.v1.GetHoldersResponse;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv lock}. */
@Command(
        name = "lock",
        description = {
            "Runs a command while it holds a lock, or shows the holders of a lock.",
            "The command gets the fencing token in DOTKV_LOCK_TOKEN. It is stopped if the lease cannot be kept alive. "
                    + "Otherwise its exit code is the exit code. With --value and --holders this is an election."
        },
        footer = "%nFor example:  dotkv lock nightly-report -- ./report.sh",
        exitCodeList = {
            ExitCode.LINE_OK,
            "1:not found: nobody holds the lock",
            ExitCode.LINE_USAGE,
            ExitCode.LINE_UNAVAILABLE_TO_READ,
            ExitCode.LINE_REFUSED,
            ExitCode.LINE_INTERNAL,
            "12:held: others held the lock for all of --wait",
            "13:lock lost: the command was stopped"
        })
public final class LockCommand extends ConsoleCommand {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration SHORTEST_TTL = Duration.ofSeconds(2);

    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The command, after --. Without one, the holders are shown.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Time of the lease, which frees the lock if this process dies. At least 2s. Default: 10s.")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Give up after this time. Default: never.")
    private @Nullable Duration wait;

    @Option(
            names = "--holders",
            paramLabel = "COUNT",
            description = "How many may hold the lock at once, up to 16. Default: 1.")
    private int holders = 1;

    @Option(
            names = "--value",
            paramLabel = "TEXT",
            description = "What others see of this holder, such as its address.")
    private String value = "";

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private @Nullable Process process;
    private boolean isEnding;

    public LockCommand(Console console) {
        super(console);
    }

    @Override
    public Integer call() throws CallFailed, InterruptedException {
        UsageException.refuse(
                ttl.compareTo(SHORTEST_TTL) < 0 || holders < 1, "--ttl is at least 2s, and --holders at least 1");
        try (Client client = options.open()) {
            if (command.isEmpty()) {
                return show(client.read(
                        LockServiceGrpc.getGetHoldersMethod(),
                        GetHoldersRequest.newBuilder().setName(name).build()));
            }
            try (Client brief = new Client(
                            client.endpoints(),
                            Comparators.min(ttl.dividedBy(2), options.timeout()),
                            options.credentials().read());
                    KeptLease lease = new KeptLease(brief, KeptLease.grant(client, ttl), ttl);
                    Interruption _ = Interruption.showing(() -> {
                        stop();
                        lease.revoke();
                    })) {
                OptionalLong token = acquire(client, lease);
                int exitCode = token.isPresent() ? run(lease, token.getAsLong()) : ExitCode.CONDITION_FAILED;
                lease.unlock(name);
                return exitCode;
            }
        }
    }

    private OptionalLong acquire(Client client, KeptLease lease) throws CallFailed {
        long startNanos = System.nanoTime();
        LockRequest.Builder request = LockRequest.newBuilder()
                .setName(name)
                .setLease(lease.id())
                .setHolders(holders)
                .setValue(value);
        while (true) {
            LockResponse response = client.repeat(LockServiceGrpc.getLockMethod(), request.build());
            if (response.getAcquired()) {
                return OptionalLong.of(response.getToken());
            } else if (wait != null && System.nanoTime() - startNanos >= wait.toNanos()) {
                console.say(heldBy(response) + "; the command was not run.");
                return OptionalLong.empty();
            } else if (!request.hasWait()) {
                console.say(heldBy(response) + "; waiting.");
                request.setWait(Durations.fromMillis(POLL.toMillis()));
            } else {
                LockSupport.parkNanos(POLL.toNanos() / 10);
            }
        }
    }

    static String heldBy(LockResponse response) {
        return response.getHoldersList().stream()
                .map(holder -> holder.getValue().isEmpty()
                        ? "lease " + holder.getLease()
                        : DisplayText.line(holder.getValue()))
                .collect(Collectors.joining(" and ", "the lock is held by ", ""));
    }

    private int run(KeptLease lease, long token) throws InterruptedException {
        while (lease.left().compareTo(grace().multipliedBy(2)) > 0) {
            Process running = started(token);
            if (running.waitFor(grace().toMillis() / 10, TimeUnit.MILLISECONDS)) {
                return running.exitValue();
            }
        }
        stop();
        console.say("the lease could not be kept alive, so the command was stopped.");
        return ExitCode.LOCK_LOST;
    }

    private synchronized Process started(long token) throws InterruptedException {
        if (process == null && isEnding) {
            throw new InterruptedException();
        } else if (process == null) {
            ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
            builder.environment().put("DOTKV_LOCK_TOKEN", Long.toString(token));
            try {
                process = builder.start();
            } catch (IOException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
        return process;
    }

    /** The time between SIGTERM and SIGKILL. */
    private Duration grace() {
        return Comparators.min(ttl.dividedBy(10), Duration.ofSeconds(5));
    }

    private synchronized void stop() {
        isEnding = true;
        if (process != null) {
            List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroy);
            process.onExit()
                    .completeOnTimeout(process, grace().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            Stream.concat(all.stream(), all.stream().flatMap(ProcessHandle::descendants))
                    .toList()
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }

    private int show(GetHoldersResponse response) {
        Table table = new Table();
        switch (output.form()) {
            case JSON -> console.out().println(Json.of(response));
            case RAW ->
                response.getHoldersList().forEach(holder -> console.out().println(holder.getValue()));
            case TABLE ->
                response.getHoldersList()
                        .forEach(holder -> table.row(
                                "token " + holder.getToken(),
                                "lease " + holder.getLease(),
                                DisplayText.line(holder.getValue())));
        }
        table.printTo(console.out());
        if (response.getHoldersCount() == 0) {
            console.say("nobody holds the lock " + DisplayText.line(name) + ".");
            return ExitCode.NOT_FOUND;
        }
        return ExitCode.OK;
    }
}
