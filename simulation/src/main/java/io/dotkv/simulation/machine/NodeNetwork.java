package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.kernel.simulated.SimulatedNetwork;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.simulation.history.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The network of a run, with the connections of the data path that are open in it. One thread. */
public final class NodeNetwork extends SimulatedNetwork<NodeProcess> {
    /** After so long a process notices a connection whose other end has gone unheard. */
    static final long KEEP_ALIVE_NANOS = 15_000_000_000L;

    private final SimulatedTime time;
    private final RandomSource random;
    private final Trace trace;
    private final List<SimulatedConnection> connections = new ArrayList<>();
    private final SimulatedLinks links = new SimulatedLinks();
    private NetworkProfile weather;

    public NodeNetwork(SimulatedTime time, RandomSource random, Trace trace, NetworkProfile weather) {
        super(random, weather, trace::event);
        this.time = time;
        this.random = random;
        this.trace = trace;
        this.weather = weather;
    }

    /** Who answers a call, and with what. */
    public interface Handler<T> extends Function<NodeProcess.Services, CompletionStage<T>> {}

    /** A {@link #request} to the services of a node. */
    public <T> CompletionStage<T> call(
            NodeProcess from, String address, String what, long timeoutNanos, boolean mayDouble, Handler<T> handler) {
        return request(from, address, what, timeoutNanos, mayDouble, there -> handler.apply(there.services()));
    }

    /** Nothing goes wrong any more. */
    public void calm() {
        weather = weather.calm();
        use(weather);
        mendAll();
    }

    /** The links between its regions, if it has any. */
    public SimulatedLinks links() {
        return links;
    }

    @Override
    public boolean isOpen(Host from, Host to) {
        return super.isOpen(from, to) && links.isOpen(from, to);
    }

    @Override
    public long distanceNanos(Host from, Host to) {
        return links.delayNanos(from, to);
    }

    @Override
    public void mendAll() {
        super.mendAll();
        links.mendAll();
    }

    /** How long a message takes this time. */
    long delayNanos(Host from, Host to) {
        return weather.delayNanos(random) + distanceNanos(from, to);
    }

    NetworkProfile weather() {
        return weather;
    }

    RandomSource random() {
        return random;
    }

    Trace trace() {
        return trace;
    }

    long nowNanos() {
        return time.monotonicNanos();
    }

    void add(SimulatedConnection connection) {
        connections.add(connection);
    }

    void remove(SimulatedConnection connection) {
        connections.remove(connection);
    }

    /** The connections between two hosts break, as seen from both ends. */
    public void reset(Host one, Host other) {
        for (SimulatedConnection connection : List.copyOf(connections)) {
            if (connection.isBetween(one, other)) {
                connection.breakOff("the connection was reset");
            }
        }
    }

    /** Its machine also closes its connections. */
    @Override
    public void ended(NodeProcess process) {
        super.ended(process);
        for (SimulatedConnection connection : List.copyOf(connections)) {
            connection.endOf(process);
        }
    }
}
