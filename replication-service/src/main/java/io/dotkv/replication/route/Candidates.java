package io.dotkv.replication.route;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a key's partition at the start of a request, in order of preference. Coordinations speak of a replica
 * by its index here. In the sets below, bit i stands for replica i.
 *
 * @param nodes all that have a replica, the preferred one first
 * @param reachable those to which a call has a chance
 * @param level how many of them must take part
 * @param readers those whose answers count for a read, and that coordinate writes
 * @param current those of which a write must reach its level
 * @param next those of which it must reach its level, too; the same while the partition does not move
 * @param fallbacks by index of a replica that cannot be reached, who can keep writes for it; usually empty
 * @param regions the replicas of each region, if a write must reach its level in each; usually empty
 * @param former the {@linkplain Topology#targetsOfWrite former replicas} that a write must reach too; usually none
 */
public record Candidates(
        List<NodeId> nodes,
        long reachable,
        Consistency level,
        long readers,
        long current,
        long next,
        Map<Integer, NodeId> fallbacks,
        List<Long> regions,
        long former) {
    /** Without fallbacks. */
    public Candidates(List<NodeId> nodes, long reachable, Consistency level, long readers, long current, long next) {
        this(nodes, reachable, level, readers, current, next, Map.of(), List.of(), 0);
    }

    /** The replicas of a partition that does not move. */
    public Candidates(List<NodeId> nodes, long reachable, Consistency level) {
        this(nodes, reachable, level, all(nodes.size()), all(nodes.size()), all(nodes.size()));
    }

    static long all(int replicas) {
        return (1L << replicas) - 1;
    }

    public int count() {
        return nodes.size();
    }

    /** How many replicas the level asks for, to tell people. */
    public int required() {
        return level.required(Long.bitCount(readers));
    }

    /** What a read needs at the level. */
    public Quorum reads() {
        return new Quorum(readers, required());
    }

    /** What a write needs at the level. */
    public Quorum writes() {
        return writes(level);
    }

    /** What a write needs at this level. */
    public Quorum writes(Consistency at) {
        Quorum ofFormer = former == 0 ? null : new Quorum(former, Long.bitCount(former));
        Quorum ofNext = current == next ? ofFormer : among(next, at, ofFormer);
        return among(current, at, ofNext);
    }

    private Quorum among(long set, Consistency at, @Nullable Quorum also) {
        Quorum each = also;
        for (int region = regions.size() - 1; region >= 0; region--) {
            long group = set & regions.get(region);
            each = group == 0 ? each : new Quorum(group, at.required(Long.bitCount(group)), each);
        }
        return regions.isEmpty()
                ? new Quorum(set, at.required(Long.bitCount(set)), also)
                : Objects.requireNonNull(each);
    }

    /** The same with fallbacks. */
    public Candidates with(Map<Integer, NodeId> others) {
        return others.isEmpty()
                ? this
                : new Candidates(nodes, reachable, level, readers, current, next, others, regions, former);
    }

    /** These replicas, and those for which others can keep writes. */
    public long withFallbacks(long replicas) {
        long all = replicas;
        for (int replica : fallbacks.keySet()) {
            all |= 1L << replica;
        }
        return all;
    }

    public boolean isFormer(int replica) {
        return (former >>> replica & 1) != 0;
    }

    public boolean isReachable(int replica) {
        return (reachable >>> replica & 1) != 0;
    }

    /** Whether a replica can be asked to answer a read. */
    public boolean canRead(int replica) {
        return (reachable & readers & 1L << replica) != 0;
    }

    /** The nodes of a set, in ascending order of index. */
    List<NodeId> which(long replicas) {
        return which(replica -> (replicas >>> replica & 1) != 0);
    }

    /** The nodes for which the condition holds, in ascending order of index. */
    public List<NodeId> which(IntPredicate condition) {
        List<NodeId> chosen = new ArrayList<>(nodes.size());
        for (int replica = 0; replica < nodes.size(); replica++) {
            if (condition.test(replica)) {
                chosen.add(nodes.get(replica));
            }
        }
        return List.copyOf(chosen);
    }
}
