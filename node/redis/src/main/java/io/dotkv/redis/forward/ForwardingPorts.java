package io.dotkv.redis.forward;

import io.dotkv.bus.Bus;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.replication.api.CommandHome;
import io.dotkv.security.Vouchers;
import org.jspecify.annotations.Nullable;

/**
 * The services of a node that are needed to forward programs and to run forwarded ones.
 *
 * @param timers runs the periodic checks of {@code streams}, the connections over which programs go to a home
 * @param bus carries published messages between nodes; null for a node on which nothing can be published
 */
public record ForwardingPorts(
        NodeId self,
        CommandHome home,
        ProgramStreams streams,
        Scheduler timers,
        Vouchers users,
        ForwardedScripts scripts,
        @Nullable Bus bus) {

    /** The ports of a node without users and Lua. */
    public ForwardingPorts(NodeId self, CommandHome home, ProgramStreams streams, Scheduler timers, @Nullable Bus bus) {
        this(self, home, streams, timers, Vouchers.NONE, ForwardedScripts.BUILT_IN, bus);
    }
}
