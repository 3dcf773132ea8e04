package io.dotkv.cluster.api;

import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.cluster.api.layout.RegionReplicas;
import io.dotkv.cluster.api.layout.RuleChoice;
import io.dotkv.cluster.api.state.MemberRole;
import io.dotkv.kernel.NodeId;
import java.time.Duration;
import java.util.List;

/**
 * The settings of the cluster layer of a node. {@link #defaults} suits clusters of a few to about a hundred nodes. All
 * times are in nanoseconds.
 *
 * <p>The longest time from a node's death until everybody knows is about {@code 3 probe intervals + 2 probe timeouts +
 * suspicion}: with three nodes and the defaults 6 s, and 3.8 s on average. Shorter times find the dead sooner and take
 * more of the slow for dead.
 *
 * @param tickNanos how often time is looked at, default 100 ms; adds to every other time
 */
public record ClusterSettings(OwnNode own, Forming forming, Detection detection, Exchange exchange, long tickNanos) {
    public ClusterSettings {
        if (tickNanos <= 0 || detection.intervalNanos() < tickNanos) {
            throw new IllegalArgumentException("a tick is more than 0, and the probe interval at least one tick");
        }
    }

    /**
     * Which node this is.
     *
     * @param self its name
     * @param addresses where its layers are reached by others; the cluster layer's must be there
     * @param role what it is to hold of the data, default {@link MemberRole#USUAL}. Whether it leaves is no setting
     * @param region where it is; empty for none, the default
     */
    public record OwnNode(NodeId self, Addresses addresses, MemberRole role, String region) {
        /** Without a region. */
        public OwnNode(NodeId self, Addresses addresses, MemberRole role) {
            this(self, addresses, role, "");
        }

        public OwnNode {
            if (addresses.cluster().isEmpty()) {
                throw new IllegalArgumentException(
                        "node " + self + " has no address of its cluster layer, so no other node could reach it");
            }
        }

        /** The same with another zone or capacity. */
        public OwnNode with(MemberRole other) {
            return new OwnNode(self, addresses, other, region);
        }

        public OwnNode in(String otherRegion) {
            return new OwnNode(self, addresses, role, otherRegion);
        }
    }

    /**
     * How the node joins a cluster or forms one.
     *
     * @param seeds what {@link ClusterTransport#resolve} turns into addresses of cluster layers to join through; the
     *     node itself may be among them
     * @param expect how many nodes must meet to form the cluster; the same on all, and more than half of the nodes that
     *     are started before it has formed
     * @param partitions the number of partitions of a cluster that this node forms, a power of two, default 256
     * @param replicas how many replicas each partition of a cluster that this node forms is to have, default 3
     * @param discovered those of the seeds that a discovery service answers. Their addresses change, and an answer may
     *     be empty, partial or wrong
     * @param isJoinOnly whether the node never proposes a formation, default false
     * @param regions the replicas in each region of a cluster that this node forms. By default each region has
     *     {@code replicas}
     * @param rules how this node wants the databases of a new cluster to be partitioned, by default by key
     */
    public record Forming(
            List<String> seeds,
            int expect,
            int partitions,
            int replicas,
            List<String> discovered,
            boolean isJoinOnly,
            RegionReplicas regions,
            RuleChoice rules) {
        public Forming {
            seeds = List.copyOf(seeds);
            discovered = List.copyOf(discovered);
            if (expect < 1 || expect > Formation.MAX_MEMBERS) {
                throw new IllegalArgumentException(
                        "a cluster is formed by 1 to " + Formation.MAX_MEMBERS + " nodes, not " + expect);
            }
            if (expect > 1 && seeds.isEmpty()) {
                throw new IllegalArgumentException("a node that expects " + expect
                        + " nodes needs seeds to meet them through: name at least one other node as a seed");
            }
        }

        /** With seeds that are all addresses. */
        public Forming(List<String> seeds, int expect, int partitions, int replicas) {
            this(seeds, expect, partitions, replicas, List.of(), false, RegionReplicas.NONE, RuleChoice.NONE);
        }

        /** The same where some of the seeds are discovered. */
        public Forming withDiscovered(List<String> some) {
            return new Forming(seeds, expect, partitions, replicas, some, isJoinOnly, regions, rules);
        }

        /** The same for a node that only joins, or may also form. */
        public Forming withJoinOnly(boolean only) {
            return new Forming(seeds, expect, partitions, replicas, discovered, only, regions, rules);
        }

        /** The same for clusters with another layout. */
        public Forming withLayout(int otherPartitions, int otherReplicas) {
            return new Forming(seeds, expect, otherPartitions, otherReplicas, discovered, isJoinOnly, regions, rules);
        }

        public Forming with(RegionReplicas counts) {
            return new Forming(seeds, expect, partitions, replicas, discovered, isJoinOnly, counts, rules);
        }

        public Forming with(RuleChoice choice) {
            return new Forming(seeds, expect, partitions, replicas, discovered, isJoinOnly, regions, choice);
        }
    }

    /**
     * How failures are detected.
     *
     * @param intervalNanos time between two probes, each to one member, default 1 s
     * @param timeoutNanos how long a probe waits for its answer, default 500 ms; more than the slowest round trip
     * @param helpers how many members are asked to probe on one's behalf, default 3
     * @param suspicionNanos how long a suspect has to refute in a cluster of three, default 2.1 s; grows with the
     *     logarithm of the number of members, because news and refutation take that many rounds. Shorter takes pauses
     *     for deaths: a node may be silent for about this long and not be missed
     * @param lifeguard what keeps slow nodes from accusing others, default {@link Lifeguard#ON}
     */
    public record Detection(
            long intervalNanos, long timeoutNanos, int helpers, long suspicionNanos, Lifeguard lifeguard) {
        public Detection {
            if (intervalNanos <= 0 || timeoutNanos <= 0 || helpers < 0 || suspicionNanos <= 0) {
                throw new IllegalArgumentException("the times of probes and suspicions are more than 0");
            }
        }

        /** The same with other means against slow nodes. */
        public Detection with(Lifeguard other) {
            return new Detection(intervalNanos, timeoutNanos, helpers, suspicionNanos, other);
        }

        /** How long a probe of the slowest node waits. */
        public long longestTimeoutNanos() {
            return timeoutNanos * (lifeguard.maxScore() + 1);
        }
    }

    /**
     * What keeps a slow node from taking others for dead, and gives the slow more time (see
     * {@link io.dotkv.cluster.membership.LocalHealth} and {@link Suspicion}).
     *
     * @param maxScore the highest local health score; probe intervals and time-outs grow up to one more than this many
     *     times. 0 turns off all that {@link io.dotkv.cluster.membership.FailureDetector} does beyond SWIM
     * @param confirmations how many confirmations bring a suspicion down to its shortest time; clusters where there
     *     cannot be so many begin with the shortest
     * @param suspicionFactor how many times the shortest time of a suspicion the longest is
     */
    public record Lifeguard(int maxScore, int confirmations, int suspicionFactor) {
        /** The default: scores up to 8, three confirmations, up to six times the shortest time. */
        public static final Lifeguard ON = new Lifeguard(8, Member.MAX_ACCUSERS - 1, 6);

        /** Plain SWIM: for comparison. */
        public static final Lifeguard OFF = new Lifeguard(0, 0, 1);

        public Lifeguard {
            if (maxScore < 0 || confirmations < 0 || confirmations >= Member.MAX_ACCUSERS || suspicionFactor < 1) {
                throw new IllegalArgumentException("scores are 0 or more, confirmations 0 to "
                        + (Member.MAX_ACCUSERS - 1) + ", the factor of suspicions 1 or more");
            }
        }

        public boolean isOn() {
            return maxScore > 0;
        }
    }

    /**
     * How nodes exchange what they know of the members, and how long they remember it.
     *
     * @param intervalNanos average time between two full exchanges of state with a random member whose state is
     *     different for longer than news takes to spread, default 5 s; while the cluster is forming, with any, 1 s.
     *     Equal states exchange nothing; shorter costs bytes while news is under way
     * @param timeoutNanos deadline of an exchange of state and of a step of forming, default 1 s
     * @param reconnectNanos average time between two attempts to reach a dead member or a seed that nobody answered at,
     *     default 5 s; bounds how long a healed network stays divided. While the cluster is forming 1 s
     * @param forgetNanos how long a dead or departed member is remembered that never became a member of the cluster,
     *     default 24 h; see {@link io.dotkv.cluster.membership.Tombstones}. Shorter lets an old record of it come up
     *     again sooner
     */
    public record Exchange(long intervalNanos, long timeoutNanos, long reconnectNanos, long forgetNanos) {
        public Exchange {
            if (intervalNanos <= 0 || timeoutNanos <= 0 || reconnectNanos <= 0 || forgetNanos <= 0) {
                throw new IllegalArgumentException("the times of exchanges of state are more than 0");
            }
        }

        /** The same with another time until the dead are forgotten. */
        public Exchange withForgetNanos(long otherNanos) {
            return new Exchange(intervalNanos, timeoutNanos, reconnectNanos, otherNanos);
        }
    }

    /** The defaults for a node. */
    public static ClusterSettings defaults(NodeId self, Addresses addresses, List<String> seeds, int expect) {
        return new ClusterSettings(
                new OwnNode(self, addresses, MemberRole.USUAL),
                new Forming(seeds, expect, Layout.DEFAULT_PARTITIONS, Layout.DEFAULT_REPLICAS),
                new Detection(seconds(1), seconds(0.5), 3, seconds(2.1), Lifeguard.ON),
                new Exchange(
                        seconds(5), seconds(1), seconds(5), Duration.ofHours(24).toNanos()),
                seconds(0.1));
    }

    private static long seconds(double seconds) {
        return Math.round(seconds * 1e9);
    }

    public ClusterSettings with(OwnNode other) {
        return new ClusterSettings(other, forming, detection, exchange, tickNanos);
    }

    public ClusterSettings with(Forming other) {
        return new ClusterSettings(own, other, detection, exchange, tickNanos);
    }

    public ClusterSettings with(Detection other) {
        return new ClusterSettings(own, forming, other, exchange, tickNanos);
    }

    public ClusterSettings with(Exchange other) {
        return new ClusterSettings(own, forming, detection, other, tickNanos);
    }

    public NodeId self() {
        return own.self();
    }
}
