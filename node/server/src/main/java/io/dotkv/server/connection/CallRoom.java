package io.dotkv.server.connection;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.grpc.ServerCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reservation for a large request or answer of gRPC or HTTP. It closes the connection of a client that neither
 * sends nor reads while others wait for this memory. Any thread.
 */
public final class CallRoom {

    private static final Logger LOG = LoggerFactory.getLogger(CallRoom.class);

    private final OpenConnection connection;
    private final MemoryAccount account;
    private final MemoryAccount.Reservation reservation;
    private volatile @Nullable CompletableFuture<Void> awaited;
    private final AtomicLong unreadBytes = new AtomicLong();
    private volatile boolean awaitsClient;
    private volatile boolean hasMoved;
    private volatile boolean isReleased;

    public CallRoom(OpenConnection connection, MemoryAccount account) {
        this.connection = connection;
        this.account = account;
        this.reservation = account.new Reservation();
    }

    public boolean tryReserve(long messageBytes) {
        boolean hasRoom = reservation.tryGrowTo(ClientMemory.COPIES_OF_MESSAGE * messageBytes);
        releaseIfOver();
        return hasRoom;
    }

    /** Runs a task on the loop of the connection when the room is reserved, unless the call has ended by then. */
    public void reserve(long messageBytes, Runnable then) {
        CompletableFuture<Void> granted = reservation.growTo(ClientMemory.COPIES_OF_MESSAGE * messageBytes);
        awaited = granted;
        releaseIfOver();
        var _ = granted.thenRunAsync(
                () -> {
                    if (!isReleased) {
                        then.run();
                    }
                },
                connection.loop());
    }

    /** Gives back what is reserved. The call goes on. */
    public void giveBack() {
        reservation.release();
    }

    /** The client has to send the request, or to read an answer of so many bytes. */
    public void awaitClient(long answerBytes) {
        awaitsClient = true;
        connection.unreadBytes().addAndGet(answerBytes);
        unreadBytes.set(answerBytes);
        releaseIfOver();
        watch(0);
    }

    /** Some bytes of the request have arrived. */
    public void received(boolean areLast) {
        hasMoved = true;
        if (areLast) {
            awaitsClient = false;
        }
    }

    private void watch(long stalledSeconds) {
        if (!awaitsClient || isReleased) {
            return;
        }
        long seconds = hasMoved ? 0 : stalledSeconds;
        hasMoved = false;
        if (seconds >= ClientMemory.patienceSeconds(connection.unreadBytes().get())
                && account.waiters() > 0
                && reservation.isInTheWay()) {
            disconnect(connection);
        } else {
            var _ = connection.loop().schedule(() -> watch(seconds + 1), 1, TimeUnit.SECONDS);
        }
    }

    /** Closes the connection of a call whose client hangs. */
    public static void disconnect(ServerCall<?, ?> call) {
        OpenConnection connection = call.getAttributes().get(OpenConnection.KEY);
        if (connection != null) {
            disconnect(connection);
        }
    }

    private static void disconnect(OpenConnection connection) {
        LOG.warn("The connection from {} is closed: it hangs, and others wait for its memory.", connection.from());
        connection.abort();
    }

    /** The call has ended. */
    public void release() {
        isReleased = true;
        releaseIfOver();
    }

    private void releaseIfOver() {
        if (isReleased) {
            CompletableFuture<Void> last = awaited;
            if (last != null) {
                last.cancel(false);
            }
            long bytes = unreadBytes.getAndSet(0);
            if (bytes > 0) {
                connection.unreadBytes().addAndGet(-bytes);
            }
            reservation.release();
        }
    }
}
