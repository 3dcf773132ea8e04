package io.dotkv.client.admin.cluster;

import java.time.Duration;
import java.util.Optional;

/**
 * How the writes of one region get to another.
 *
 * @param from the region in which the writes are made
 * @param to the region that is to get them
 * @param isUp whether the heartbeats of {@code from} arrive in {@code to}; false also if the node that has answered
 *     does not hear {@code to}
 * @param lag the age of the oldest write of {@code from} that no majority in {@code to} has confirmed. The loss of
 *     {@code from} would lose the writes of that time. Empty if it is not known.
 */
public record RegionLink(String from, String to, boolean isUp, Optional<Duration> lag) {
    static RegionLink decode(io.dotkv.proto.replication.v1.RegionLink link) {
        return new RegionLink(
                link.getFromRegion(),
                link.getToRegion(),
                link.getUp(),
                link.hasLagMillis() ? Optional.of(Duration.ofMillis(link.getLagMillis())) : Optional.empty());
    }
}
