package io.dotkv.storage.api;

import io.dotkv.kernel.Delta;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Some of the writes that a storage keeps for replicas on other nodes.
 *
 * @param hints the oldest ones for the node that was asked about
 * @param kept how many there are in all, by the number of the node that they are for; without nodes that have none
 */
public record HintPage(List<Hint> hints, SortedMap<Integer, Long> kept) {
    public HintPage {
        hints = List.copyOf(hints);
        kept = Collections.unmodifiableSortedMap(new TreeMap<>(kept));
    }

    /**
     * A write that is kept for a replica on another node.
     *
     * @param id tells it from the others for that node; higher for later ones
     * @param node the number of the node that the write is for
     * @param requestId the id of the mutation that made the delta
     * @param placement as in {@link Requests.KeepHint}; 0 for the first rules of the cluster
     */
    public record Hint(long id, int node, Delta delta, String requestId, long placement) {}
}
