package io.dotkv.redis.shard;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.cluster.SlotSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the shard port needs from its node.
 *
 * @param homes gives the slots of database 0 of which this node is the home
 * @param responds whether a member is reachable, and not silent
 * @param canServe whether this node can serve commands
 */
public record ShardPorts(
        NodeId self,
        Clock clock,
        Scheduler scheduler,
        Supplier<SlotSet> homes,
        Predicate<NodeId> responds,
        BooleanSupplier canServe) {}
