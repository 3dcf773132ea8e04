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
 * The latches that this node's programs may have at another replica than the first replica of the key. That happens
 * while the first replica is away, or lacks elements of the key. A release goes to the first replica that takes it, and
 * would leave such a latch in the way of the next program until its lease ends.
 *
 * <p>Any thread.
 */
final class StrayLatches {

    /** The oldest latches are forgotten, and end with their leases. */
    private static final int MAX_LATCHES = 1_024;

    private record Held(long holder, Key key) {}

    private final LinkedHashMap<Held, SortedSet<NodeId>> places = new LinkedHashMap<>();

    /** Whether a holder may have a stray latch. */
    synchronized boolean areHeldBy(long holder) {
        return !places.isEmpty() && places.sequencedKeySet().stream().anyMatch(held -> held.holder == holder);
    }

    /** Notes a call of a holder to a node. Returns the releases among its commands that other nodes need too. */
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
