package io.dotkv.replication.region;

import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.command.CommandRequests;
import io.dotkv.replication.coordinate.RequestPorts;
import io.dotkv.replication.epoch.Homes;
import io.dotkv.replication.route.Topology;

/** Coordinates commands at the homes of another region, with leases of its own. Any thread. */
final class GuestRoute {

    private final Homes homes;
    private final CommandRequests commands;
    private volatile Topology topology;

    GuestRoute(Topology own, String region, RequestPorts requests, ReplicationPorts ports) {
        this.topology = own.asGuestOf(region);
        this.homes = new Homes(ports);
        this.commands = new CommandRequests(requests.under(this::topology), homes, (_, _, _, _) -> true);
        homes.viewed(topology);
    }

    /** On the scheduler of the layer. */
    void viewed(Topology own) {
        Topology newest = own.asGuestOf(topology.region());
        homes.viewed(newest);
        topology = newest;
    }

    Topology topology() {
        return topology;
    }

    CommandRequests commands() {
        return commands;
    }
}
