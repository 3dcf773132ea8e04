package io.dotkv.simulation.machine;

import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.simulated.Host;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Storage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a process to another node: one {@link SimulatedConnection} at a time, which is reopened after
 * increasing pauses when it breaks. It stands only if the storage at the address is the one that is meant.
 */
final class ReconnectingLine {
    private static final long FIRST_BACKOFF_NANOS = 50_000_000;
    private static final long LAST_BACKOFF_NANOS = 1_000_000_000;
    private static final long GRACE_NANOS = 100_000_000;

    private final NodeNetwork network;
    private final NodeProcess client;
    private final NodeIdentity meant;
    private final String address;
    private @Nullable SimulatedConnection connection;
    private long backoffNanos = FIRST_BACKOFF_NANOS;
    private boolean closed;

    /** Begins to connect. */
    ReconnectingLine(NodeNetwork network, NodeProcess client, NodeIdentity meant, String address) {
        this.network = network;
        this.client = client;
        this.meant = meant;
        this.address = address;
        client.in(0, this::connect);
    }

    private void connect() {
        NodeProcess there = network.listenerAt(address);
        if (closed || there == null || !isOpen(there.host())) {
            connectLater();
            return;
        }
        long handshakeNanos = 3 * network.delayNanos(client.host(), there.host());
        client.in(handshakeNanos, () -> {
            if (!closed
                    && there.isAlive()
                    && isOpen(there.host())
                    && there.services().identities().storage().get().is(meant)) {
                backoffNanos = FIRST_BACKOFF_NANOS;
                connection = new SimulatedConnection(network, client, there, this::lost);
                network.trace().event(client.host().name(), "connected to " + there.host());
            } else {
                connectLater();
            }
        });
    }

    private boolean isOpen(Host host) {
        return network.isOpen(client.host(), host) && network.isOpen(host, client.host());
    }

    private void connectLater() {
        if (!closed) {
            client.scheduler().schedule(this::connect, backoffNanos);
            backoffNanos = Math.min(LAST_BACKOFF_NANOS, 2 * backoffNanos);
        }
    }

    private void lost() {
        connection = null;
        connectLater();
    }

    /** The connection that there is now, or null. */
    @Nullable
    SimulatedConnection connection() {
        return connection;
    }

    /** A call that has arrived at the server, with its deadline by the clock there. */
    record Call<T>(SimulatedConnection through, long number, long deadlineNanos, Consumer<Outcome<T>> ended) {
        Storage storage() {
            return through.server().services().storage();
        }

        /** Sends the last answer back. */
        void end(String what, Outcome<T> outcome) {
            through.toClient(what, () -> {
                if (through.end(number)) {
                    ended.accept(outcome);
                }
            });
        }
    }

    /**
     * Sends a call. The connection may be found broken over it.
     *
     * @param ended is told once: the answer, why the call did not go out, or that no answer has come
     * @param arrival runs at the server
     */
    <T> void send(String what, long deadlineNanos, Consumer<Outcome<T>> ended, Consumer<Call<T>> arrival) {
        long leftNanos = deadlineNanos - client.clock().monotonicNanos();
        if (leftNanos < 0) {
            ended.accept(
                    Outcome.refused(new Refusal(Refusal.Reason.EXPIRED, 0, "the deadline had passed before the call")));
            return;
        }
        if (connection != null && network.weather().resets(network.random())) {
            connection.breakOff("it was found broken");
            connection = null;
        }
        if (connection == null) {
            ended.accept(Outcome.refused(unreachable()));
            return;
        }
        SimulatedConnection through = connection;
        long number = through.begin(why -> ended.accept(Outcome.unknown(why)));
        Runnable giveUp = () -> {
            if (through.end(number)) {
                ended.accept(Outcome.unknown("no answer in time"));
            }
        };
        client.scheduler().schedule(giveUp, leftNanos + GRACE_NANOS);
        through.toServer(
                what,
                () -> arrival.accept(
                        new Call<>(through, number, through.server().clock().monotonicNanos() + leftNanos, ended)));
    }

    /** Why a call does not go out while there is no connection. */
    Refusal unreachable() {
        return new Refusal(
                Refusal.Reason.UNREACHABLE, 0, "there is no connection to " + address + "; nothing was sent");
    }

    void close() {
        closed = true;
        if (connection != null) {
            connection.breakOff("the client closes it");
        }
    }
}
