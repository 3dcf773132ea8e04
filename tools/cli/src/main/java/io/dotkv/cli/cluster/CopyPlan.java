package io.dotkv.cli.cluster;

import com.google.common.collect.ImmutableMap;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.proto.cluster.v1.PlanLayoutResponse;
import io.dotkv.proto.storage.v1.GetUsageResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The data that a node would copy if partitions moved as planned. All numbers are estimates.
 *
 * @param disk what the node has now
 */
record CopyPlan(String node, long keys, long bytes, GetUsageResponse disk) {
    /* What an idle node copies with about one core, see docs/performance.md. The bytes are an assumption. */
    private static final long KEYS_PER_SECOND = 30_000;
    private static final long BYTES_PER_SECOND = 50_000_000;

    /** For the steps of a move. */
    private static final long LEAST_SECONDS = 3;

    /** For each node that would get partitions, in order of name. */
    static List<CopyPlan> of(PlanLayoutResponse plan, StorageSurvey sizes) {
        List<CopyPlan> all = new ArrayList<>();
        MovesReport.byReceiver(plan.getMovesList().stream())
                .forEach((node, moves) -> all.add(new CopyPlan(
                        node,
                        sizes.keysIn(moves.size()),
                        moves.stream().mapToLong(sizes::sizeOf).sum(),
                        sizes.at(node).usage())));
        return all;
    }

    /** Whether there is enough space, as far as is known. */
    boolean fits() {
        return !disk.hasSpareBytes() || disk.getSpareBytes() >= bytes;
    }

    /**
     * How long the copy takes without other load.
     *
     * @param limit the bytes per second that an operator allows; 0 for any
     */
    long seconds(long limit) {
        long rate = limit == 0 ? BYTES_PER_SECOND : Math.min(limit, BYTES_PER_SECOND);
        return LEAST_SECONDS + Math.max(keys / KEYS_PER_SECOND, bytes / rate);
    }

    String sentence() {
        String copies =
                node + " would copy about " + DisplayText.count(keys, "key", "keys") + " in " + DisplayText.size(bytes);
        return !disk.hasFreeBytes()
                ? copies + "."
                : copies + (fits() ? ", and has " : ". Its disk has too little space: ")
                        + DisplayText.size(disk.getFreeBytes()) + " free.";
    }

    /** The same for programs. */
    Map<String, Object> json() {
        return ImmutableMap.of("node", node, "keys", keys, "bytes", bytes, "fits", fits());
    }
}
