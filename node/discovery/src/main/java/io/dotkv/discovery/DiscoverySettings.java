package io.dotkv.discovery;

import io.dotkv.net.HostPort;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/**
 * The seeds of a node, and how to reach the services that they name.
 *
 * @param seeds those in etcd that have the same prefix are endpoints of one etcd cluster
 * @param dnsServer asked for {@code dns:} and {@code srv:} in the place of the system's resolver
 */
public record DiscoverySettings(List<Seed> seeds, Optional<HostPort> dnsServer, EtcdAccess etcd) {
    public DiscoverySettings {
        seeds = List.copyOf(seeds);
    }

    /** The seeds that {@link Discovery#resolve} takes. The first endpoint of a prefix stands for all of them. */
    public List<Seed> distinct() {
        return seeds.stream()
                .filter(seed -> !(seed instanceof Seed.EtcdPrefix one)
                        || endpointsOf(one.prefix()).getFirst().equals(one.endpoint()))
                .distinct()
                .toList();
    }

    /** Those of them that a service answers, whose addresses come and go. */
    public List<Seed> discovered() {
        return distinct().stream()
                .filter(seed -> !(seed instanceof Seed.Address))
                .toList();
    }

    /** The seeds in etcd. */
    public List<Seed.EtcdPrefix> inEtcd() {
        return seeds.stream()
                .filter(Seed.EtcdPrefix.class::isInstance)
                .map(Seed.EtcdPrefix.class::cast)
                .toList();
    }

    List<URI> endpointsOf(String prefix) {
        return inEtcd().stream()
                .filter(seed -> seed.prefix().equals(prefix))
                .map(Seed.EtcdPrefix::endpoint)
                .toList();
    }
}
