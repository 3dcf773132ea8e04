package io.dotkv.cli.cluster;

import io.dotkv.client.admin.cluster.MemberInfo;
import java.util.Optional;

/** Says why a member that leaves is still a member, if no move of a partition shows that. Pure. */
final class LeaveReport {
    private LeaveReport() {}

    static Optional<String> sentence(MemberInfo member) {
        String node = member.node();
        if (!member.isLeaving()) {
            return Optional.empty();
        }
        if (member.health() == MemberInfo.Health.DEAD || member.health() == MemberInfo.Health.LEFT) {
            return Optional.of(node + " stays a member until it has handed over the writes that only it may have. "
                    + "Start it, or give those writes up with \"dotkv cluster remove " + node + "\".");
        }
        return member.partitions() == 0
                ? Optional.of(node + " leaves when the other nodes have fetched its last writes.")
                : Optional.empty();
    }
}
