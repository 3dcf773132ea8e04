package io.dotkv.cli.cluster;

import com.google.common.collect.Maps;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.cluster.MoveStatus;
import io.dotkv.client.admin.cluster.PartitionLayout;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The moves of a cluster as all commands show them: which there are, how far they are, and what they wait for. */
record MovesStatus(MoveStatus moves) {
    /** A pull fails for a moment after each change of the layout. */
    private static final Duration BRIEF = Duration.ofSeconds(3);

    /** Prints nothing if no partition moves or has to, and no operator has set anything. */
    void printTo(PrintStream out) {
        PartitionLayout layout = moves.layout();
        List<PartitionLayout.Partition> moving = layout.moving();
        if (!moving.isEmpty()) {
            out.println(moving.size() + " of " + layout.partitions().size() + " partitions move:");
            new MovesReport(moving).table().printTo(out);
            out.println();
            MoveProgress.lines(moves.progress(), layout.isPaused()).forEach(out::println);
            if (!layout.isPaused()) {
                layout.awaited().forEach(awaited -> out.println(MovesReport.sentence(awaited)));
                moves.pulls().keySet().forEach(node -> problemsOf(node).forEach(out::println));
            }
            out.println();
        }
        pending().forEach(out::println);
        if (layout.isPaused()) {
            out.println("Moves are paused. \"dotkv cluster moves resume\" continues them.");
        }
        if (layout.bytesPerSecond() > 0) {
            out.println("Each node copies at most " + DisplayText.size(layout.bytesPerSecond()) + " per second.");
        }
    }

    private List<String> pending() {
        List<String> sentences = new ArrayList<>();
        moves.pending().ifPresent(plan -> {
            if (!plan.moves().isEmpty()) {
                sentences.add(DisplayText.count(plan.moves().size(), "partition has", "partitions have")
                        + " yet to move. \"dotkv cluster plan\" shows where.");
                sentences.addAll(MovesReport.lackOfSpace(plan));
            }
            if (!plan.reason().isEmpty()) {
                sentences.add(plan.reason() + ".");
            }
        });
        return sentences;
    }

    /** Why a node gets nothing from some of its peers, as sentences. */
    Stream<String> problemsOf(String node) {
        return moves.pulls().getOrDefault(node, List.of()).stream()
                .filter(pulls -> pulls.problemSince().compareTo(BRIEF) > 0)
                .map(pulls -> node + " has not been able to pull from " + pulls.peer() + " for "
                        + DisplayText.span(pulls.problemSince().toMillis()) + ": " + pulls.problem() + ".");
    }

    /** The same for programs. */
    Fields addTo(Fields json) {
        return json.with("moves", new MovesReport(moves.layout().moving()).json())
                .with(
                        "progress",
                        moves.progress().stream().map(MoveProgress::json).toList())
                .with(
                        "awaited",
                        moves.layout().awaited().stream().map(ClusterJson::of).toList())
                .with(
                        "pulls",
                        Maps.transformValues(
                                moves.pulls(),
                                peers -> peers.stream().map(ClusterJson::of).toList()))
                .with("pending", pending());
    }
}
