package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.format.WriteCommand;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.OutputOption;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.ControlMovesRequest;
import io.dotkv.proto.cluster.v1.ControlMovesResponse;
import io.dotkv.proto.cluster.v1.GetLayoutRequest;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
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
    public Integer call() throws CallFailed {
        refuse(megabytes != null && megabytes < 0, "--max-mb-per-second takes 0 or more, not " + megabytes);
        refuse(
                wait && (action == Action.PAUSE || action == Action.ABORT),
                "moves that are paused do not end, so --wait cannot be combined with " + action);
        try (Client client = options.openClient()) {
            if (action != null || megabytes != null) {
                say(client.write(ClusterServiceGrpc.getControlMovesMethod(), request()));
            }
            GetLayoutResponse layout = layout(client);
            long begunNanos = System.nanoTime();
            while (wait && isToGoOn(client, layout, System.nanoTime() - begunNanos)) {
                if (isMoving(layout)) {
                    begunNanos = System.nanoTime();
                    show(client, layout);
                }
                LockSupport.parkNanos(PAUSE_NANOS);
                layout = layout(client);
            }
            show(client, layout);
        }
        return ExitCode.OK;
    }

    private static boolean isMoving(GetLayoutResponse layout) {
        return new MovesReport(layout.getPartitionsList()).partitions() > 0;
    }

    /** Whether partitions move, or are to move and have not begun yet. */
    private static boolean isToGoOn(Client client, GetLayoutResponse layout, long idleNanos) throws CallFailed {
        return !layout.getMoves().getPaused()
                && (isMoving(layout)
                        || (idleNanos < LONGEST_IDLE_NANOS
                                && client.read(
                                                        ClusterServiceGrpc.getPlanLayoutMethod(),
                                                        PlanLayoutRequest.getDefaultInstance())
                                                .getMovesCount()
                                        > 0));
    }

    private static GetLayoutResponse layout(Client client) throws CallFailed {
        return client.read(ClusterServiceGrpc.getGetLayoutMethod(), GetLayoutRequest.getDefaultInstance());
    }

    private ControlMovesRequest request() {
        ControlMovesRequest.Builder request = ControlMovesRequest.newBuilder().setAbort(action == Action.ABORT);
        if (action == Action.PAUSE || action == Action.RESUME) {
            request.setPaused(action == Action.PAUSE);
        }
        if (megabytes != null) {
            request.setBytesPerSecond(megabytes * MEGA);
        }
        return request.build();
    }

    private void say(ControlMovesResponse response) {
        if (action == Action.ABORT) {
            console.say(
                    response.getAborted() == 0
                            ? "There was no move to abort."
                            : DisplayText.count(
                                    response.getAborted(),
                                    "partition stays where it was.",
                                    "partitions stay where they were."));
        }
    }

    private void show(Client client, GetLayoutResponse layout) throws CallFailed {
        int moving = new MovesReport(layout.getPartitionsList()).partitions();
        switch (output.form()) {
            case RAW -> console.out().println(moving);
            case JSON -> {
                Map<String, Object> json = new LinkedHashMap<>();
                json.put("partitions", moving);
                json.putAll(new MovesStatus(client, ClusterSurvey.of(client), layout).json());
                json.put("paused", layout.getMoves().getPaused());
                json.put("bytesPerSecond", layout.getMoves().getBytesPerSecond());
                console.out().println(Json.of((Object) json));
            }
            case TABLE -> {
                if (moving == 0) {
                    console.out().println("No partition moves.");
                }
                new MovesStatus(client, ClusterSurvey.of(client), layout).printTo(console.out());
            }
        }
        console.out().flush();
    }
}
