package io.dotkv.simulation.history;

import io.dotkv.cluster.api.layout.NumberedLayout;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.storage.api.Partitioning;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that were asked to run each writing command. Of several attempts of an increment, that of the lowest node
 * counts, and each other node gives its own back. A node cannot do that once the partition has moved away from it.
 */
public final class CommandAttempts {
    private final Partitioning partitioning;
    private final Map<CommandId, Attempts> attempts = new LinkedHashMap<>();
    private @Nullable NumberedLayout layout;

    /** @param released those of the nodes from which the partition has moved away since their attempt */
    private record Attempts(
            Command command, PartitionId partition, NavigableSet<Integer> nodes, Set<Integer> released) {

        void noteReleases(NumberedLayout layout) {
            nodes.stream()
                    .filter(node -> !layout.placementOf(partition.number()).isHeldBy(node))
                    .forEach(released::add);
        }
    }

    public CommandAttempts(Partitioning partitioning) {
        this.partitioning = partitioning;
    }

    /** The node with this number is asked to run a command. */
    public void add(int node, CommandId id, Command command) {
        if (!command.verb().writes()) {
            return;
        }
        Attempts all = attempts.computeIfAbsent(
                id,
                _ -> new Attempts(command, partitioning.partitionOf(command.key()), new TreeSet<>(), new TreeSet<>()));
        all.nodes.add(node);
        if (layout != null) {
            all.noteReleases(layout);
        }
    }

    /** A newer layout is agreed. */
    public void placed(NumberedLayout newer) {
        layout = newer;
        attempts.values().forEach(all -> all.noteReleases(newer));
    }

    /** How many surplus attempts of commands like this one may have had no node left to give them back. */
    public long stranded(Command command) {
        return attempts.values().stream()
                .filter(all -> all.command.equals(command))
                .flatMap(all -> all.nodes.stream().skip(1).filter(all.released::contains))
                .count();
    }
}
