package io.dotkv.cli.cluster;

import com.google.common.collect.Maps;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.PlanLayoutRequest;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.replication.v1.GetPullsRequest;
import io.dotkv.proto.replication.v1.GetPullsResponse;
import io.dotkv.proto.replication.v1.PulledPeer;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;

/** The moves of a cluster as all commands show them: which there are, how far they are, and what they wait for. */
public final class MovesStatus {
    /** A pull fails for a moment after each change of the layout. */
    private static final long BRIEF_MILLIS = 3_000;

    private final GetLayoutResponse layout;
    private final MovesReport moves;
    private final List<MoveProgress> progress;
    private final SortedMap<String, GetPullsResponse> pulls;
    private final List<String> pending = new ArrayList<>();

    /** Asks the nodes that the survey has reached. */
    public MovesStatus(Client client, ClusterSurvey cluster, GetLayoutResponse layout) {
        this.layout = layout;
        this.moves = new MovesReport(layout.getPartitionsList());
        this.progress = moves.partitions() == 0 ? List.of() : MoveProgress.of(layout, StorageSurvey.ask(cluster));
        this.pulls = cluster.askMembers(
                Addresses::getReplication,
                ReplicationServiceGrpc.getGetPullsMethod(),
                GetPullsRequest.getDefaultInstance());
        if (moves.partitions() == 0 && layout.getPartitionsCount() > 0) {
            askForPending(client, cluster);
        }
    }

    private void askForPending(Client client, ClusterSurvey cluster) {
        try {
            PlanLayoutResponse plan = client.readAt(
                    cluster.reachedInACluster(),
                    ClusterServiceGrpc.getPlanLayoutMethod(),
                    PlanLayoutRequest.getDefaultInstance());
            if (plan.getMovesCount() > 0) {
                pending.add(DisplayText.count(plan.getMovesCount(), "partition has", "partitions have")
                        + " yet to move. \"dotkv cluster plan\" shows where.");
                CopyPlan.of(plan, StorageSurvey.ask(cluster)).stream()
                        .filter(copy -> !copy.fits())
                        .forEach(copy -> pending.add(copy.sentence()));
            }
            if (!plan.getReason().isEmpty()) {
                pending.add(plan.getReason() + ".");
            }
        } catch (CallFailed unanswered) {
            // The rest of the status is still true.
        }
    }

    /** Prints nothing if no partition moves or has to, and no operator has set anything. */
    public void printTo(PrintStream out) {
        if (moves.partitions() > 0) {
            out.println(moves.partitions() + " of " + layout.getPartitionsCount() + " partitions move:");
            moves.table().printTo(out);
            out.println();
            List<MoveProgress> bars = new ArrayList<>(progress);
            if (bars.size() > 1) {
                bars.add(progress.stream().reduce(MoveProgress::plus).orElseThrow());
            }
            int width = bars.stream().mapToInt(bar -> bar.node().length()).max().orElse(0);
            boolean isPaused = layout.getMoves().getPaused();
            bars.forEach(bar -> out.println((isPaused ? bar.paused() : bar).line(width)));
            if (!isPaused) {
                layout.getAwaitedList().forEach(awaited -> out.println(MovesReport.sentence(awaited)));
                pulls.keySet().forEach(node -> problemsOf(node).forEach(out::println));
            }
            out.println();
        }
        pending.forEach(out::println);
        if (layout.getMoves().getPaused()) {
            out.println("Moves are paused. \"dotkv cluster moves resume\" continues them.");
        }
        if (layout.getMoves().getBytesPerSecond() > 0) {
            out.println("Each node copies at most "
                    + DisplayText.size(layout.getMoves().getBytesPerSecond()) + " per second.");
        }
    }

    public boolean isMoving() {
        return moves.partitions() > 0;
    }

    /** Why a node gets nothing from some of its peers, as sentences. */
    public Stream<String> problemsOf(String node) {
        return pullsOf(node).stream()
                .filter(peer -> peer.getProblemMillis() > BRIEF_MILLIS)
                .map(peer -> node + " has not been able to pull from " + peer.getNode() + " for "
                        + DisplayText.span(peer.getProblemMillis()) + ": " + peer.getProblem() + ".");
    }

    private List<PulledPeer> pullsOf(String node) {
        return pulls.getOrDefault(node, GetPullsResponse.getDefaultInstance()).getPeersList();
    }

    /** The same for programs. */
    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("moves", moves.json());
        json.put("progress", progress.stream().map(MoveProgress::json).toList());
        json.put("awaited", layout.getAwaitedList());
        json.put("pulls", Maps.transformValues(pulls, GetPullsResponse::getPeersList));
        json.put("pending", pending);
        return json;
    }
}
