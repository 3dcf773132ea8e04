package io.dotkv.replication.command;

import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The latches that this node's programs may hold at a replica other than the key's first replica in the order of
 * preference. Such stray latches arise while the first replica is away, or lacks elements of the key. A release goes
 * only to the first replica that accepts the call. Without this record, a stray latch would block the next program
 * until its lease ends.
 *
 * <p>Any thread.
 */
final class StrayLatches {

    /** Beyond this number, the oldest latches are forgotten, and end with their leases. */
    private static final int MAX_LATCHES = 1_024;

    private record Held(long holder, Key key) {}

    private final LinkedHashMap<Held, SortedSet<NodeId>> places = new LinkedHashMap<>();

    synchronized boolean areHeldBy(long holder) {
        return !places.isEmpty() && places.sequencedKeySet().stream().anyMatch(held -> held.holder == holder);
    }

    /**
     * Notes that a holder has sent commands to a node. Returns the releases among the commands that must also go to
     * other nodes, by node.
     */
    synchronized SortedMap<NodeId, List<KeyRequest>> sent(
            long holder, List<? extends KeyRequest> commands, NodeId node, Function<Key, NodeId> firstOf) {
        SortedMap<NodeId, List<KeyRequest>> releases = new TreeMap<>();
        for (KeyRequest command : commands) {
            if (LatchRequest.is(LatchRequest.Action.RELEASE, command)) {
                SortedSet<NodeId> nodes = places.isEmpty() ? null : places.remove(new Held(holder, command.key()));
                if (nodes != null) {
                    nodes.remove(node);
                    nodes.forEach(other -> releases.computeIfAbsent(other, _ -> new ArrayList<>())
                            .add(command));
                }
            } else if (!node.equals(firstOf.apply(command.key()))) {
                places.computeIfAbsent(new Held(holder, command.key()), _ -> new TreeSet<>())
                        .add(node);
                if (places.size() > MAX_LATCHES) {
                    places.pollFirstEntry();
                }
            }
        }
        return releases;
    }
}
