package io.dotkv.storage.collection.calls;

import io.dotkv.kernel.PartitionId;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** How many commands the members have lately received from their clients, as they have told the home. Any thread. */
final class MemberLoads {

    /** A member that has commands reports every five seconds. */
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private record Load(long commands, long toldNanos) {}

    private final TreeMap<Long, Load> byMember = new TreeMap<>();

    /** Notes the load of a member, and returns the highest load among the others. */
    synchronized long report(long member, long commands, long nowNanos) {
        byMember.remove(member);
        byMember.values().removeIf(load -> nowNanos - load.toldNanos > KEPT_NANOS);
        long highest =
                byMember.values().stream().mapToLong(Load::commands).max().orElse(0);
        if (byMember.size() < PartitionId.MAX_REPLICAS) {
            byMember.put(member, new Load(commands, nowNanos));
        }
        return highest;
    }
}
