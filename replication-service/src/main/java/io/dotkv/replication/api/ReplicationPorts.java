package io.dotkv.replication.api;

import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.Scheduler;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The ports of the replication layer.
 *
 * @param scheduler for what concerns the cluster, and for alarms; shared with nobody who blocks
 * @param watches runs all watches, so that their work does not delay what concerns the cluster
 * @param planner computes layouts, which can take a second
 * @param random for the jitter of pulls
 * @param onFatal is told why this process cannot go on as its node
 * @param links carries messages to the replication layers of other members
 */
public record ReplicationPorts(
        Clock clock,
        Scheduler scheduler,
        Scheduler watches,
        Executor planner,
        RandomSource random,
        ReplicationSettings settings,
        Consumer<String> onFatal,
        LinkTransport links,
        HeapPool heap) {

    /** For a layer that reaches no other region. */
    public ReplicationPorts(
            Clock clock,
            Scheduler scheduler,
            Scheduler watches,
            Executor planner,
            RandomSource random,
            ReplicationSettings settings,
            Consumer<String> onFatal) {
        this(clock, scheduler, watches, planner, random, settings, onFatal, LinkTransport.NONE, HeapPool.unbounded());
    }
}
