package io.dotkv.redis.database;

import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.kernel.ports.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The one reservation for the replies and intermediate results of a client's running request. Up to the client's
 * {@linkplain Databases#freeBytes free bytes}, nothing is reserved.
 *
 * <p>The parts of the request note in a {@link Hold} what they keep. Before each call to a storage, the request
 * reserves all of that, and the call names the largest reply that still fits. A request without room waits. If it holds
 * latches and can be undone, it <i>gives way</i> first, because the request that has the room may need those latches.
 * If it cannot give way, it soon gets a <i>pass</i> to exceed the limit, which one request has at a time.
 *
 * <p>Any thread.
 */
public final class ReplyRoom {

    /** The reply of a request that has given way, or has waited in vain. */
    public static final Reply.Failed NO_ROOM =
            Reply.Failed.notApplied("The node has no room for the reply. (OVERLOADED)");

    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final long LATCHED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A request that has given way asks for this multiple of what it lacked, so that it runs only a few times. */
    private static final int GROWTH = 4;

    private final Databases databases;
    private final Scheduler scheduler;
    private final MemoryAccount account;
    private final MemoryAccount.Reservation reservation;
    private final MemoryAccount.Reservation pass;
    private volatile long keptBytes;

    /** The size of the client's recent large replies. It is reserved in advance, so that the next one is made once. */
    private volatile long expectedBytes;

    private volatile long lackedBytes;
    private volatile boolean mayGiveWay = true;

    /** Of a forwarded program: takes room for a reply of so many bytes on the way to its node, if there is some. */
    private volatile @Nullable LongPredicate wayBack;

    private int holds;
    private int latchedHolds;

    ReplyRoom(Databases databases, Scheduler scheduler) {
        this.databases = databases;
        this.scheduler = scheduler;
        this.account = databases.settings().memory().replies();
        this.reservation = account.new Reservation();
        this.pass = databases.passes().new Reservation();
    }

    /** What one part of a request keeps. The reservation stays while any is open. */
    public final class Hold {
        private final boolean isLatched;
        private long bytes;
        private boolean isClosed;

        private Hold(boolean isLatched) {
            this.isLatched = isLatched;
        }

        public long bytes() {
            return bytes;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // Each write is under the lock.
        public void resize(long total) {
            synchronized (ReplyRoom.this) {
                keptBytes += isClosed ? 0 : total - bytes;
                bytes = total;
            }
        }

        /** @throws CommandException if no reply may be so large */
        public void resizeReply(long total) {
            long maxBytes = databases.settings().maxReplyBytes();
            if (total > maxBytes) {
                throw new CommandException("ERR the reply needs more than the " + (maxBytes >> 20)
                        + " MiB that this node has for one: ask for less at once, or raise --memory-mib");
            }
            resize(total);
        }

        /** The reservation outlasts the present task, in which the connection takes the reply over. */
        public void close() {
            synchronized (ReplyRoom.this) {
                resize(0);
                holds -= isClosed ? 0 : 1;
                latchedHolds -= isClosed || !isLatched ? 0 : 1;
                isClosed = true;
                if (holds > 0 || reservation.bytes() + pass.bytes() == 0) {
                    return;
                }
            }
            scheduler.execute(ReplyRoom.this::releaseUnlessHeld);
        }
    }

    public synchronized Hold hold() {
        holds++;
        return new Hold(false);
    }

    synchronized Hold holdUnderLatches() {
        holds++;
        latchedHolds++;
        return new Hold(true);
    }

    private synchronized boolean isLatched() {
        return latchedHolds > 0;
    }

    private void releaseUnlessHeld() {
        synchronized (this) {
            if (holds > 0) {
                return;
            }
        }
        reservation.release();
        pass.release();
    }

    /** The request has been answered. */
    public void end() {
        mayGiveWay = true;
        reservation.release();
        pass.release();
    }

    /** Notes that a second run of the request would not do what the first one would have done. */
    public void neverGiveWay() {
        mayGiveWay = false;
    }

    boolean mayGiveWay() {
        return mayGiveWay;
    }

    /** Notes that the request is a program of another node, to which it returns if it gives way. */
    public void forwarded(LongPredicate admitsReply) {
        wayBack = admitsReply;
    }

    boolean isForwarded() {
        return wayBack != null;
    }

    /** Reserves what is kept and so much more, unless that would have to wait. The caller must have a hold. */
    boolean tryReserve(long moreBytes) {
        long bytes = keptBytes + moreBytes;
        long wishedBytes = keptBytes + Math.max(moreBytes, expectedBytes);
        long freeBytes = databases.freeBytes();
        if (wishedBytes <= freeBytes
                || reservation.tryGrowTo(wishedBytes)
                || bytes <= Math.max(freeBytes, reservation.bytes())) {
            return true;
        } else if (pass.bytes() > 0) {
            reservation.resize(bytes);
            return true;
        }
        lackedBytes = bytes;
        return false;
    }

    /** As {@link #tryReserve}, but waits for its turn. Tells on the scheduler whether that has come in time. */
    CompletionStage<Boolean> reserve(long moreBytes) {
        if (tryReserve(moreBytes)) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Void> granted = reservation.growTo(keptBytes + moreBytes);
        if (!isLatched()) {
            return await(granted, PATIENCE_NANOS);
        }
        return await(granted, LATCHED_NANOS)
                .thenCompose(hasRoom -> hasRoom
                        ? CompletableFuture.completedFuture(true)
                        : await(pass.growTo(1), PATIENCE_NANOS).thenApply(_ -> tryReserve(moreBytes)));
    }

    /** Waits until all that is kept is reserved. A failure is a {@link CommandException}. */
    public CompletionStage<?> cover() {
        return reserve(0).thenApply(hasRoom -> Errors.orThrow(hasRoom ? Reply.OK : NO_ROOM));
    }

    /** Whether the reply of a program has room until it is sent. Ask before the commit. */
    boolean admits(long replyBytes) {
        Hold hold = hold();
        LongPredicate way = wayBack;
        boolean hasRoom = (way == null || way.test(replyBytes)) && tryReserve(replyBytes);
        hold.close();
        return hasRoom;
    }

    /** Notes that the next run should keep other large requests out. */
    void lacksAll() {
        lackedBytes = account.maxBytes();
    }

    /** Waits for the room of the next run, after one has given way. */
    CompletionStage<Boolean> reserveForNextRun() {
        // Those who hold the room may be waiting for the pass.
        pass.release();
        reservation.resize(Math.min(keptBytes, reservation.bytes()));
        return await(
                reservation.growTo(Math.min(lackedBytes, account.maxBytes() / GROWTH + 1) * GROWTH), PATIENCE_NANOS);
    }

    private CompletionStage<Boolean> await(CompletableFuture<Void> granted, long nanos) {
        Scheduler.Cancellable patience = scheduler.schedule(() -> granted.cancel(false), nanos);
        return granted.handleAsync(
                (_, cancelled) -> {
                    patience.cancel();
                    return cancelled == null;
                },
                scheduler::execute);
    }

    /** The largest reply that the next call may bring. */
    long leftBytes() {
        return Math.max(databases.freeBytes(), reservation.bytes() - keptBytes);
    }

    /** Notes the size of replies for which a call has had no room. */
    void expect(long replyBytes) {
        long before = expectedBytes;
        expectedBytes = Math.max(before, replyBytes + replyBytes / 2);
    }

    /** Whether the client's recent replies have needed a reservation. */
    public boolean expectsLarge() {
        return expectedBytes > databases.freeBytes();
    }

    /** Lets the expectation fade, so that it covers about a dozen calls. */
    void called() {
        long bytes = expectedBytes;
        if (bytes > 0) {
            expectedBytes = bytes * 31 / 32;
        }
    }
}
