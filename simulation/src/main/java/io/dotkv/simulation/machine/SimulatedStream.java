package io.dotkv.simulation.machine;

import org.jspecify.annotations.Nullable;

/** A stream of messages in both directions between two processes, on a {@link SimulatedConnection} of its own. */
public final class SimulatedStream {

    private final NodeNetwork network;
    private final SimulatedConnection connection;

    private SimulatedStream(NodeNetwork network, SimulatedConnection connection) {
        this.network = network;
        this.connection = connection;
    }

    /**
     * Null if no process listens at the server's host.
     *
     * @param onBroken runs at the client, once
     */
    public static @Nullable SimulatedStream open(
            NodeNetwork network, NodeProcess client, SimulatedNode server, Runnable onBroken) {
        return server.isUp()
                ? new SimulatedStream(network, new SimulatedConnection(network, client, server.endpoint(), onBroken))
                : null;
    }

    /** Runs a task at the server when the stream breaks. */
    public void onBrokenAtServer(Runnable task) {
        connection.serve(0, _ -> task.run());
    }

    /** Sends a message to the server. The network may break the stream at this moment. */
    public void toServer(String what, Runnable arrival) {
        if (network.weather().resets(network.random())) {
            connection.breakOff("it was found broken");
        }
        connection.toServer(what, arrival);
    }

    public void toClient(String what, Runnable arrival) {
        connection.toClient(what, arrival);
    }

    public void close() {
        connection.breakOff("one end closes it");
    }
}
