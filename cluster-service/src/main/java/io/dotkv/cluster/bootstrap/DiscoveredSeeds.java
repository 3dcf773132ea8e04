package io.dotkv.cluster.bootstrap;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the discovery services have last listed, and who of those has answered. An address that is silent may be a
 * member of a cluster that exists, so no cluster is formed until all have answered. Akka's cluster bootstrap has the
 * same rule. One thread.
 */
final class DiscoveredSeeds {
    private static final int MAX_NAMED = 8;

    /** Empty for a seed whose last look-up has failed or found nothing. */
    private final Map<String, List<String>> listed = new TreeMap<>();

    private final Set<String> silent = new TreeSet<>();

    DiscoveredSeeds(List<String> seeds) {
        seeds.forEach(seed -> listed.put(seed, List.of()));
    }

    boolean contains(String seed) {
        return listed.containsKey(seed);
    }

    /** Takes the result of a look-up; those of its addresses that have not answered yet. */
    List<String> found(String seed, List<String> addresses) {
        Set<String> before = all();
        listed.put(seed, List.copyOf(addresses));
        addresses.stream().filter(address -> !before.contains(address)).forEach(silent::add);
        silent.retainAll(all());
        return addresses.stream().filter(silent::contains).toList();
    }

    private Set<String> all() {
        Set<String> all = new LinkedHashSet<>();
        listed.values().forEach(all::addAll);
        return all;
    }

    void answered(String address) {
        silent.remove(address);
    }

    /** The first of the seeds without addresses and of the silent addresses; none if a cluster may be formed. */
    List<String> awaited() {
        List<String> awaited = new ArrayList<>();
        listed.forEach((seed, addresses) -> {
            if (addresses.isEmpty()) {
                awaited.add(seed);
            }
        });
        silent.stream().limit(MAX_NAMED).forEach(awaited::add);
        return awaited;
    }
}
