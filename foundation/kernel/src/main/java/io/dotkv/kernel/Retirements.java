package io.dotkv.kernel;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The agreed retirements of the actors of earlier boots. Both maps are by the number of the node.
 *
 * @param version of the cluster's state that it is a part of; what was learned from a newer one holds against it
 * @param floors of each node with retired actors, the first boot that is not retired
 * @param pending the retirements under way, at most one of each node
 */
public record Retirements(long version, SortedMap<Integer, Integer> floors, SortedMap<Integer, Retirement> pending) {
    /** No actor was retired yet. */
    public static final Retirements NONE = new Retirements(0, new TreeMap<>(), new TreeMap<>());

    public Retirements {
        floors = Collections.unmodifiableSortedMap(new TreeMap<>(floors));
        pending = Collections.unmodifiableSortedMap(new TreeMap<>(pending));
        floors.forEach((node, boot) -> {
            if (node < 1 || boot < 2) {
                throw new IllegalArgumentException("the floor of node " + node + " cannot be " + boot);
            }
        });
        for (Retirement retirement : pending.values()) {
            if (retirement.first().boot() <= floors.getOrDefault(retirement.node(), 1)) {
                throw new IllegalArgumentException("the actors before " + retirement.first() + " are retired already");
            }
        }
    }

    /** The first boot of the node that is not retired; 1 when none is. */
    public int floorOf(int node) {
        return floors.getOrDefault(node, 1);
    }

    /** The retirement of the node that is under way. */
    public Optional<Retirement> of(int node) {
        return Optional.ofNullable(pending.get(node));
    }

    /** With a retirement that begins or goes on. */
    public Retirements with(Retirement retirement) {
        SortedMap<Integer, Retirement> changed = new TreeMap<>(pending);
        changed.put(retirement.node(), retirement);
        return new Retirements(version, floors, changed);
    }

    /** Without the retirement of a node that is under way. */
    public Retirements without(int node) {
        SortedMap<Integer, Retirement> rest = new TreeMap<>(pending);
        rest.remove(node);
        return new Retirements(version, floors, rest);
    }

    /** With all actors of a node before this one retired, and nothing under way there. */
    public Retirements withFloor(Actor first) {
        SortedMap<Integer, Integer> raised = new TreeMap<>(floors);
        raised.put(first.node(), first.boot());
        return new Retirements(version, raised, without(first.node()).pending());
    }

    /** The same as a part of another version of the cluster's state. */
    public Retirements at(long newVersion) {
        return newVersion == version ? this : new Retirements(newVersion, floors, pending);
    }
}
