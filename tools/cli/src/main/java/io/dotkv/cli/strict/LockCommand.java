package io.dotkv.cli.strict;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Interruption;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.locks.HeldLock;
import io.dotkv.client.locks.LockHolder;
import io.dotkv.client.locks.LockOptions;
import io.dotkv.client.locks.Locks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
            "The command gets the fencing token in DOTKV_LOCK_TOKEN. It runs in a process group of its own, which is "
                    + "stopped if the lease cannot be kept alive. Otherwise its exit code is the exit code. Signals are "
                    + "passed on, and the lock is held until the command has ended.",
            "With --value and --holders this is an election."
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
            "13:lock lost: the command was stopped",
            "126:the command cannot be run",
            "127:the command was not found"
        })
public final class LockCommand extends ConsoleCommand {
    private static final Duration FOR_EVER = Duration.ofNanos(Long.MAX_VALUE);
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
            description = "Time of the lease, which frees the lock if this process dies. At least 2s. Default: 10s.")
    private Duration ttl = Duration.ofSeconds(10);

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description = "Give up after this time. Default: never, also not while the cluster is down.")
    private @Nullable Duration wait;

    @Option(names = "--no-wait", description = "Give up at once if others hold the lock.")
    private boolean noWait;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            description =
                    "Time that the command has to end after SIGTERM or SIGINT, before it is killed. If the lease "
                            + "is lost, it has a third of --ttl at most. Default: 30s, and a tenth of --ttl if the lease is lost.")
    private @Nullable Duration grace;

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

    @Override
    public Integer call() throws InterruptedException {
        UsageException.refuse(
                ttl.compareTo(SHORTEST_TTL) < 0 || holders < 1, "--ttl is at least 2s, and --holders at least 1");
        UsageException.refuse(noWait && wait != null, "give either --wait or --no-wait");
        try (DotKv db = options.open()) {
            if (command.isEmpty()) {
                return show(db.locks().holders(name));
            }
            // Closing the client revokes the lease.
            try (Interruption interruption = Interruption.showing(db::close)) {
                try {
                    return runLocked(db.withRetry(Retry.ROUNDS).locks(), interruption);
                } catch (DotKvException failure) {
                    if (interruption.begun()) {
                        return ExitCode.INTERRUPTED;
                    }
                    throw failure;
                }
            }
        }
    }

    private int runLocked(Locks locks, Interruption interruption) throws InterruptedException {
        JobSupervision.Periods periods = JobSupervision.Periods.of(ttl, Optional.ofNullable(grace));
        LockOptions claim = LockOptions.DEFAULT
                .withTtl(ttl)
                .withMargin(periods.toStop())
                .withHolders(holders)
                .withValue(value)
                .withListener(new LockNotices(console));
        Duration patience = noWait ? Duration.ZERO : Objects.requireNonNullElse(wait, FOR_EVER);
        Optional<HeldLock> acquired = locks.tryLock(name, patience, claim);
        if (acquired.isEmpty()) {
            return ExitCode.CONDITION_FAILED;
        }
        try (HeldLock lock = acquired.get();
                LockedJob job = new LockedJob(console, periods)) {
            return interruption.begun() ? ExitCode.INTERRUPTED : job.run(command, lock.token(), lock::remaining);
        }
    }

    private int show(List<LockHolder> present) {
        Table table = new Table();
        switch (output.form()) {
            case JSON ->
                console.out()
                        .println(Json.lines(Map.of(
                                "holders",
                                present.stream().map(LockCommand::json).toList())));
            case RAW -> present.forEach(holder -> console.out().println(holder.value()));
            case TABLE ->
                present.forEach(holder -> table.row(
                        "token " + holder.token(), "lease " + holder.lease(), DisplayText.line(holder.value())));
        }
        table.printTo(console.out());
        if (present.isEmpty()) {
            console.say("nobody holds the lock " + DisplayText.line(name) + ".");
            return ExitCode.NOT_FOUND;
        }
        return ExitCode.OK;
    }

    private static Fields json(LockHolder holder) {
        return new Fields()
                .with("lease", holder.lease())
                .with("value", holder.value())
                .with("token", holder.token());
    }
}
