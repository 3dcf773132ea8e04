package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.Fields;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.MoveControl;
import io.dotkv.client.admin.cluster.PartitionLayout;
import io.dotkv.client.admin.cluster.PlannedChange;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dotkv cluster moves}. */
@Command(
        name = "moves",
        description = {
            "Shows which partitions move to other nodes, and how much is copied.",
            "pause: new replicas copy no data, and no further partition starts to move.",
            "resume: moves continue.",
            "abort: partitions stay with their previous replicas, and moves are paused."
        },
        footer = "%n--output raw prints the number of partitions that move.")
final class ClusterMovesCommand extends WriteCommand {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Moves begin some seconds after a change of the nodes; with --layout manual they do not begin by themselves. */
    private static final long LONGEST_IDLE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long MEGA = 1_000_000;

    /** What can be done with moves. */
    enum Action {
        PAUSE,
        RESUME,
        ABORT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description = "What to do: ${COMPLETION-CANDIDATES}. Default: only show the moves.")
    private @Nullable Action action;

    @Option(
            names = "--max-mb-per-second",
            paramLabel = "MB",
            description = "Limit the data that each node copies per second, in megabytes; 0 for no limit.")
    private @Nullable Integer megabytes;

    @Option(names = "--wait", description = "Wait until all partitions have moved, and show the progress every second.")
    private boolean wait;

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() {
        refuse(megabytes != null && megabytes < 0, "--max-mb-per-second takes 0 or more, not " + megabytes);
        refuse(
                wait && (action == Action.PAUSE || action == Action.ABORT),
                "moves that are paused do not end, so --wait cannot be combined with " + action);
        try (DotKv db = options.open()) {
            ClusterAdmin cluster = db.admin().cluster();
            if (action != null || megabytes != null) {
                say(cluster.controlMoves(
                        megabytes == null ? control() : control().withBytesPerSecond(megabytes * MEGA)));
            }
            PartitionLayout layout = cluster.layout();
            long begunNanos = System.nanoTime();
            while (wait && isToGoOn(cluster, layout, System.nanoTime() - begunNanos)) {
                if (!layout.moving().isEmpty()) {
                    begunNanos = System.nanoTime();
                    show(cluster, layout);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
                layout = cluster.layout();
            }
            show(cluster, layout);
        }
        return ExitCode.OK;
    }

    /** Whether partitions move, or are to move and have not begun yet. */
    private static boolean isToGoOn(ClusterAdmin cluster, PartitionLayout layout, long idleNanos) {
        return !layout.isPaused()
                && (!layout.moving().isEmpty()
                        || (idleNanos < LONGEST_IDLE_NANOS
                                && !cluster.plan(PlannedChange.NONE).moves().isEmpty()));
    }

    private MoveControl control() {
        return switch (action) {
            case null -> MoveControl.KEEP;
            case PAUSE -> MoveControl.PAUSE;
            case RESUME -> MoveControl.RESUME;
            case ABORT -> MoveControl.ABORT;
        };
    }

    private void say(MoveControl.Result result) {
        if (action == Action.ABORT) {
            console.say(
                    result.aborted() == 0
                            ? "There was no move to abort."
                            : DisplayText.count(
                                    result.aborted(),
                                    "partition stays where it was.",
                                    "partitions stay where they were."));
        }
    }

    private void show(ClusterAdmin cluster, PartitionLayout layout) {
        int moving = layout.moving().size();
        switch (output.form()) {
            case RAW -> console.out().println(moving);
            case JSON -> {
                Fields json = new MovesStatus(cluster.moves(layout))
                        .addTo(new Fields().with("partitions", moving))
                        .with("paused", layout.isPaused())
                        .with("bytesPerSecond", layout.bytesPerSecond());
                console.out().println(Json.of(json));
            }
            case TABLE -> {
                if (moving == 0) {
                    console.out().println("No partition moves.");
                }
                new MovesStatus(cluster.moves(layout)).printTo(console.out());
            }
        }
        console.out().flush();
    }
}
