package io.dotkv.cluster.api.state;

import com.google.common.collect.ImmutableSortedSet;
import io.dotkv.cluster.api.layout.Regions;
import io.dotkv.kernel.NodeId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The region that runs all commands of a database. Only a {@link DatabaseChange} and the loss of a region change it.
 *
 * @param region empty if each region runs the commands of its own clients
 * @param handover null unless the region is being changed. No command begins meanwhile
 */
public record DatabaseRegion(String region, @Nullable Handover handover) {

    public static final DatabaseRegion NONE = new DatabaseRegion("", null);

    /**
     * @param id the revision of the settings with which it began
     * @param target the next region; empty for none
     * @param idle the numbers of the members that run no more commands of the database
     */
    public record Handover(long id, String target, SortedSet<Integer> idle) {

        public Handover {
            checkName(target);
            idle = ImmutableSortedSet.copyOf(idle);
        }

        Handover(long id, String target) {
            this(id, target, ImmutableSortedSet.of());
        }

        Handover withIdle(int member) {
            SortedSet<Integer> more = new TreeSet<>(idle);
            more.add(member);
            return new Handover(id, target, more);
        }

        /** The members that may still run commands of the database. */
        public List<NodeId> awaited(ClusterState state) {
            return state.members().stream()
                    .filter(member -> !idle.contains(member.number()))
                    .map(RegisteredMember::node)
                    .toList();
        }
    }

    public DatabaseRegion {
        checkName(region);
    }

    static void checkName(String region) {
        if (!region.isEmpty()) {
            Regions.checkName(region);
        }
    }

    /** The region that the database has when its handover, if any, has succeeded. */
    public String wanted() {
        return handover == null ? region : handover.target;
    }

    /**
     * The setting after a region was given up. The heir gets the database even if its handover is aborted. That
     * handover brings it the writes of the lost region that only other survivors have.
     */
    DatabaseRegion without(String lost, String heir, long revision) {
        if (region.equals(lost)) {
            String next = wanted().equals(lost) ? heir : wanted();
            return new DatabaseRegion(next, new Handover(revision, next));
        }
        return wanted().equals(lost) ? new DatabaseRegion(region, null) : this;
    }
}
