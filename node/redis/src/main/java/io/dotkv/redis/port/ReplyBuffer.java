package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.redis.resp.ReplyEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The replies of one connection that have not gone out. It collects those of one turn of the loop in one buffer, and
 * writes them with one system call. A connection without replies holds no buffer.
 *
 * <p>Threading: the loop of the connection.
 */
final class ReplyBuffer implements ReplyEncoder.Sink {

    /** With so much waiting in memory no command begins, and with so much unsent a subscriber is closed. */
    static final int MAX_BYTES = 8 << 20;

    /** Above the largest reply of the smallest node. */
    private static final long LEAST_OVERDRAFT_BYTES = 48 << 20;

    private static final int FIRST_BYTES = 512;
    private static final int CHUNK_BYTES = ReplyQueue.CHUNK_BYTES;

    private final ChannelHandlerContext context;
    private final MemoryAccount account;
    private final ByteBudget unsentOfAll;
    private final Runnable onSent;
    private final Runnable endOfTurn = this::endTurn;
    private final ReplyQueue queue;
    private ByteBuf chunk = Unpooled.EMPTY_BUFFER;
    private boolean isFlushDue;
    private final ArrayDeque<Mark> marks = new ArrayDeque<>(0);

    /** Somebody waits until so many bytes have been sent. */
    private record Mark(long bytes, CompletableFuture<Boolean> isSent) {}

    /**
     * @param account of all connections
     * @param onSent is told in a task of its own that replies have been given to the socket, or have left it late
     */
    ReplyBuffer(
            ChannelHandlerContext context,
            MemoryAccount account,
            ByteBudget unsentOfAll,
            SpoolSpace space,
            Runnable onSent) {
        this.unsentOfAll = unsentOfAll;
        this.context = context;
        this.account = account;
        this.onSent = onSent;
        this.queue = new ReplyQueue(context, account, unsentOfAll, space, this::flushSoon);
    }

    long unsentBytes() {
        return heldBytes() + queue.fileBytes();
    }

    /** Those of the unsent bytes that are in memory. */
    long heldBytes() {
        return queue.socketBytes() + queue.waitingBytes() + chunk.readableBytes();
    }

    /** Whether the socket has not taken all that it was given. */
    boolean isStuck() {
        return unsentBytes() > chunk.readableBytes();
    }

    /** Since the connection began. */
    long sentBytes() {
        return queue.sentBytes();
    }

    /** See {@link io.dotkv.redis.session.ReplyChannel#sent}. */
    CompletionStage<Boolean> sent() {
        Mark mark = new Mark(sentBytes() + unsentBytes(), new CompletableFuture<>());
        marks.add(mark);
        flushSoon();
        return mark.isSent;
    }

    /** See {@link ReplyQueue#spool}. */
    boolean spool() {
        return queue.spool();
    }

    /** See {@link ReplyQueue#retry}. */
    void retrySpool() {
        queue.retry();
        flushSoon();
    }

    /** Whether more commands may begin. When the memory is scarce, a client has to read first. */
    boolean isWritable() {
        long waiting = heldBytes() - queue.socketBytes();
        return waiting < (account.isHalfFull() ? ByteBudget.SMALL_BYTES : MAX_BYTES);
    }

    /** See {@link MemoryAccount.Reservation#isInTheWay}. */
    boolean isInTheWay() {
        return queue.isInTheWay();
    }

    /**
     * Whether it has to make room at once, because the unsent bytes of all connections are far above their limit. Only
     * messages, and replies that were not reserved, can cause that.
     */
    boolean isOverdrawn(boolean isAfterMessage) {
        long limit = account.maxBytes();
        return queue.waitingBytes() > CHUNK_BYTES
                && unsentOfAll.heldBytes() - limit
                        > (isAfterMessage ? limit / 2 : Math.max(2 * limit, LEAST_OVERDRAFT_BYTES))
                && isInTheWay();
    }

    @Override
    public ByteBuf room(int bytes) {
        if (chunk.maxWritableBytes() < bytes) {
            boolean isFirst = !chunk.isReadable();
            write();
            // What has to wait stays in the heap, where it was reserved.
            chunk = queue.socketBytes() + queue.fileBytes() + queue.waitingBytes() > 0
                    ? Unpooled.buffer(isFirst ? bytes : CHUNK_BYTES, CHUNK_BYTES)
                    : context.alloc().ioBuffer(isFirst ? Math.max(bytes, FIRST_BYTES) : CHUNK_BYTES, CHUNK_BYTES);
        }
        return chunk;
    }

    /** Appends so many bytes of a file, and closes the file when they are sent. */
    void add(SpoolFile file, long bytes) {
        write();
        queue.add(file, bytes);
    }

    /** Sends what it has after the tasks that the loop has now. */
    void flushSoon() {
        if (!isFlushDue) {
            isFlushDue = true;
            context.executor().execute(endOfTurn);
        }
    }

    private void endTurn() {
        write();
        queue.advance();
        isFlushDue = false;
        while (!marks.isEmpty() && marks.getFirst().bytes <= sentBytes()) {
            marks.removeFirst().isSent.complete(!queue.hasFailed());
        }
        onSent.run();
    }

    private void write() {
        ByteBuf full = chunk;
        chunk = Unpooled.EMPTY_BUFFER;
        if (full.isReadable()) {
            queue.add(full);
        }
    }

    /** Frees what was not given to the socket. */
    void discard() {
        queue.discard();
        chunk.release();
        chunk = Unpooled.EMPTY_BUFFER;
        while (!marks.isEmpty()) {
            Mark mark = marks.removeFirst();
            mark.isSent.complete(mark.bytes <= sentBytes() && !queue.hasFailed());
        }
    }
}
