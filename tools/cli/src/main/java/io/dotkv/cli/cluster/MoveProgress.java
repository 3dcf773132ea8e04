package io.dotkv.cli.cluster;

import com.google.common.base.Strings;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.proto.cluster.v1.AwaitedMember;
import io.dotkv.proto.cluster.v1.AwaitedReason;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.cluster.v1.MovePhase;
import io.dotkv.proto.cluster.v1.PartitionReplicas;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * How far a node has copied the partitions that move to it. Sizes are estimates, and so are the rate and the time that
 * is left.
 *
 * @param partitions how many partitions it still copies
 * @param copied how many bytes it has of these, and of those of the same plan that it has finished
 * @param total how many bytes they have
 * @param millis for how long it has copied the first of them
 */
record MoveProgress(String node, int partitions, long copied, long total, long millis) {
    private static final int BAR_WIDTH = 20;
    private static final long SECOND = 1000;

    /** All nodes that copy partitions, or have finished their part of the same plan, in order of name. */
    static List<MoveProgress> of(GetLayoutResponse layout, StorageSurvey sizes) {
        SortedMap<String, List<PartitionReplicas>> copying = MovesReport.byReceiver(
                layout.getPartitionsList().stream().filter(partition -> partition.getPhase() == MovePhase.JOINING));
        Set<Long> plans = new HashSet<>();
        copying.forEach((node, moves) ->
                moves.forEach(move -> plans.add(sizes.at(node).replicaOf(move).getMadeUnder())));
        plans.remove(0L);
        long millis = layout.getAwaitedList().stream()
                .filter(awaited -> awaited.getReason() == AwaitedReason.COPIES_DATA)
                .mapToLong(AwaitedMember::getSinceMillis)
                .max()
                .orElse(0);
        sizes.byNode().keySet().forEach(node -> copying.putIfAbsent(node, List.of()));
        List<MoveProgress> all = new ArrayList<>();
        copying.forEach((node, moves) -> {
            StorageSurvey.NodeSizes own = sizes.at(node);
            long copied = own.partitions().values().stream()
                    .filter(held -> plans.contains(held.getMadeUnder()))
                    .mapToLong(sizes::copiedOf)
                    .sum();
            long left = moves.stream()
                    .mapToLong(move ->
                            Math.max(0, sizes.sizeOf(move) - own.replicaOf(move).getBytes()))
                    .sum();
            if (copied > 0 || !moves.isEmpty()) {
                all.add(new MoveProgress(node, moves.size(), copied, copied + left, millis));
            }
        });
        return all;
    }

    /** The progress of both. */
    MoveProgress plus(MoveProgress other) {
        return new MoveProgress(
                "all", partitions + other.partitions, copied + other.copied, total + other.total, millis);
    }

    private int percent() {
        if (partitions == 0) {
            return 100;
        }
        return total == 0 ? 0 : (int) Math.min(99, 100 * copied / total);
    }

    private long bytesPerSecond() {
        return millis == 0 ? 0 : copied * SECOND / millis;
    }

    /** Without a rate. */
    MoveProgress paused() {
        return new MoveProgress(node, partitions, copied, total, 0);
    }

    /** A progress bar with the numbers. */
    String line(int nameWidth) {

        String left = bytesPerSecond() < 1 || partitions == 0
                ? ""
                : ", about " + DisplayText.span((total - copied) * SECOND / bytesPerSecond()) + " left";
        return String.format(
                Locale.ROOT,
                "%s  %s%3d %%  %s of %s, %s joining, %s/s%s",
                Strings.padEnd(node, nameWidth, ' '),
                DisplayText.bar(BAR_WIDTH, percent(), 100),
                percent(),
                DisplayText.size(copied),
                DisplayText.size(total),
                DisplayText.count(partitions, "partition", "partitions"),
                DisplayText.size(bytesPerSecond()),
                left);
    }

    /** The same for programs. */
    Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", node);
        json.put("partitions", partitions);
        json.put("copiedBytes", copied);
        json.put("totalBytes", total);
        json.put("millis", millis);
        return json;
    }
}
