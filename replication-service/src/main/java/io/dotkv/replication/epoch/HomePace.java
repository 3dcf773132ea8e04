package io.dotkv.replication.epoch;

import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.route.Topology;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Says when a group may make the changes that only serve speed. Each of them holds commands up for several round trips,
 * as each step of a move does. So they wait for the end of the moves, and the groups take turns.
 *
 * @param spreadsFromNanos from when a home hands over only because another replica is preferred
 * @param alignsFromNanos from when a home gets a new epoch only to have the same one in all its partitions
 */
record HomePace(long spreadsFromNanos, long alignsFromNanos) {
    /** Moves count as ended when the topology has been the same for so long. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Lets the commands end that the last step of a move has held up. */
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The time in which each group has its turn. */
    private static final long TURNS_NANOS = TimeUnit.SECONDS.toNanos(8);

    /**
     * @param movedNanos when the last moves have ended; null if this node has seen none
     * @param nowNanos when the topology of the group is first used
     */
    static HomePace of(HomeGroup group, @Nullable Long movedNanos, long nowNanos) {
        Topology topology = group.topology();
        boolean hasMoves = topology.agreement().state().layout().isMoving();
        long restNanos = movedNanos == null ? 0 : Math.max(0, REST_NANOS - (nowNanos - movedNanos));
        long calmNanos = nowNanos + (hasMoves ? CALM_NANOS : restNanos);
        if (!topology.homeOrder(Consistency.DEFAULT).isEmpty()) {
            return new HomePace(nowNanos, calmNanos);
        }
        long turnNanos = calmNanos
                + TURNS_NANOS
                        * group.electorates().getFirst().partition().number()
                        / topology.partitioning().partitions();
        return new HomePace(turnNanos, turnNanos + CALM_NANOS);
    }

    boolean maySpread(long nowNanos) {
        return nowNanos - spreadsFromNanos >= 0;
    }

    boolean mayAlign(long nowNanos) {
        return nowNanos - alignsFromNanos >= 0;
    }
}
