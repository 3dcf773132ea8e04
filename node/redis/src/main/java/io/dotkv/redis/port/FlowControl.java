package io.dotkv.redis.port;

import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.redis.Request;
import io.dotkv.security.BytesInFlight;
import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the requests of one connection within the memory plan, and notices a client that holds memory and neither sends
 * nor reads.
 *
 * <p>Reading goes on while replies wait, because many libraries send a whole pipeline before they read. It pauses when
 * the backlog is large, or when half of the memory of the node or of the user is taken. A large request or transaction
 * reserves what it announces, and waits in its socket until that is granted. Unread replies move to the disk if others
 * need their memory, or if the client and the node may each be waiting for the other.
 *
 * <p>Threading: the loop of the connection.
 */
final class FlowControl {
    static final int MAX_BACKLOG_BYTES = 8 << 20;

    /** What a connection may hold of requests even when the memory is used up. */
    static final int SMALL_BYTES = 4 << 10;

    /** Counted in ticks, so that a pause of this process does not count. */
    static final int STALL_SECONDS = 30;

    /** The same for a connection whose memory others wait for. */
    static final int URGENT_STALL_SECONDS = 5;

    static final int TICKS_OF_SECOND = 5;

    private final Channel channel;
    private final ClientMemory memory;
    private final MemoryAccount.Reservation whole;
    private final MemoryAccount.Reservation arriving;
    private final ReplyBuffer replies;
    private final FlowListener listener;
    private @Nullable CompletableFuture<Void> awaited;
    private long partBytes;
    private long reads;
    private boolean hasRequestEnded;
    private boolean isPaused;
    private boolean isWatched;

    interface FlowListener {
        /** A wait for memory has ended. */
        void granted();

        /** @param isInTheWay whether others wait for the memory of the connection */
        void stalled(boolean isInTheWay);

        /** Whether a command runs that will end without the help of any client. */
        boolean isWorking();
    }

    FlowControl(Channel channel, ClientMemory memory, ReplyBuffer replies, FlowListener listener) {
        this.channel = channel;
        this.memory = memory;
        this.whole = memory.requests().new Reservation();
        this.arriving = memory.requests().new Reservation();
        this.replies = replies;
        this.listener = listener;
    }

    void noteRead() {
        reads++;
    }

    /** A request has arrived completely. The next one has to wait for its own turn. */
    void noteRequest() {
        hasRequestEnded = true;
    }

    /**
     * Counts what the connection holds now, and pauses or resumes its reading.
     *
     * @param backlog of whole requests that wait or run
     * @param part what a request that is arriving has announced
     * @param queued in a transaction
     */
    void update(long backlog, long part, long queued, BytesInFlight ofUser) {
        partBytes = part;
        whole.resize(backlog > SMALL_BYTES ? Request.COPIES * backlog : 0);
        if (hasRequestEnded || part + queued <= SMALL_BYTES || Request.COPIES * (part + queued) < arriving.bytes()) {
            stopWaiting();
            arriving.resize(Math.min(arriving.bytes(), Request.COPIES * queued));
            hasRequestEnded = false;
        }
        boolean pauses = backlog > MAX_BACKLOG_BYTES
                || (backlog > SMALL_BYTES && (memory.requests().isHalfFull() || ofUser.isScarce()))
                || !reserve(part + queued);
        if (pauses || isPaused) {
            channel.config().setAutoRead(!pauses);
        }
        isPaused = pauses;
        if (pauses && !replies.isWritable()) {
            replies.spool();
        }
        if (!isWatched) {
            watch(progress(), 0);
        }
    }

    private boolean reserve(long bytes) {
        if (bytes <= SMALL_BYTES || arriving.tryGrowTo(Request.COPIES * bytes)) {
            stopWaiting();
            return true;
        } else if (awaited == null || awaited.isDone()) {
            awaited = arriving.growTo(Request.COPIES * bytes);
            var _ = awaited.thenRunAsync(listener::granted, channel.eventLoop());
        }
        return false;
    }

    private void stopWaiting() {
        if (awaited != null) {
            awaited.cancel(false);
            awaited = null;
        }
    }

    boolean isPaused() {
        return isPaused;
    }

    private long progress() {
        return replies.sentBytes() + reads;
    }

    private boolean isInTheWay() {
        return (memory.replies().waiters() > 0 && replies.isInTheWay())
                || (memory.requests().waiters() > 0
                        && !listener.isWorking()
                        && (whole.isInTheWay() || (awaited == null && arriving.isInTheWay())));
    }

    private void watch(long before, int ticks) {
        boolean awaitsClient = replies.isStuck() || (!isPaused && partBytes > SMALL_BYTES);
        isWatched = (awaitsClient || whole.bytes() + arriving.bytes() > 0) && channel.isOpen();
        if (!isWatched) {
            return;
        }
        long now = progress();
        boolean isInTheWay = ticks > 0 && isInTheWay();
        int stalled = now == before && (awaitsClient || isInTheWay) ? ticks : 0;
        boolean isOver = stalled >= (isInTheWay ? URGENT_STALL_SECONDS : STALL_SECONDS) * TICKS_OF_SECOND;
        if (ticks > 0 && memory.replies().isFull() && replies.spool()) {
            isOver = false;
        } else if (isOver) {
            listener.stalled(isInTheWay);
        } else if (stalled > 0 && stalled % TICKS_OF_SECOND == 0) {
            replies.retrySpool();
        }
        int next = isOver ? 1 : stalled + 1;
        var _ = channel.eventLoop().schedule(() -> watch(now, next), 1_000 / TICKS_OF_SECOND, TimeUnit.MILLISECONDS);
    }

    /** The connection is closed. */
    void release() {
        stopWaiting();
        whole.release();
        arriving.release();
    }
}
