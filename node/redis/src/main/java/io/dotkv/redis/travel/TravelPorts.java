package io.dotkv.redis.travel;

import io.dotkv.bus.Bus;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.security.Vouchers;
import org.jspecify.annotations.Nullable;

/**
 * What travelling programs use of their node.
 *
 * @param timers watches the lines to homes
 * @param bus null for a node on which nothing can be published
 */
public record TravelPorts(
        NodeId self,
        CommandHome home,
        ProgramLines lines,
        Scheduler timers,
        Vouchers users,
        TravellingScripts scripts,
        @Nullable Bus bus) {

    /** Of a node without users and Lua. */
    public TravelPorts(NodeId self, CommandHome home, ProgramLines lines, Scheduler timers, @Nullable Bus bus) {
        this(self, home, lines, timers, Vouchers.NONE, TravellingScripts.BUILT_IN, bus);
    }
}
