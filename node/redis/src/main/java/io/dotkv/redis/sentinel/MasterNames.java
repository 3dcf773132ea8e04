package io.dotkv.redis.sentinel;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The latest names by which clients have asked any node of the region for the master. A node keeps a name that it has
 * heard of, because the name is needed just when the node that was asked has failed. One thread at a time.
 */
public final class MasterNames {

    static final int MAX_NAMES = 64;

    private final LinkedHashSet<String> names = new LinkedHashSet<>();
    private Set<String> heardBefore = new LinkedHashSet<>();

    /** A client of this node has asked for it. */
    public void add(String name) {
        names.addLast(name);
        if (names.size() > MAX_NAMES) {
            names.removeFirst();
        }
    }

    /**
     * Adds the names that are new at the other nodes. A name that this node has dropped is not added again just because
     * others still have it.
     */
    public void hear(List<String> elsewhere) {
        for (String name : elsewhere) {
            if (!heardBefore.contains(name) && !names.contains(name)) {
                add(name);
            }
        }
        heardBefore = new LinkedHashSet<>(elsewhere);
    }

    public List<String> all() {
        return List.copyOf(names);
    }
}
