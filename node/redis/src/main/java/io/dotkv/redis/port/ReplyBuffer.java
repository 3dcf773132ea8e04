package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.redis.resp.ReplyEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;

/**
 * The replies of one connection that have not gone out. It collects those of one turn of the loop in one buffer, and
 * writes them with one system call. A connection without replies holds no buffer.
 *
 * <p>Threading: the loop of the connection.
 */
final class ReplyBuffer implements ReplyEncoder.Sink {

    /** With so much unsent, no command begins, and a subscriber is closed. */
    static final int MAX_BYTES = 8 << 20;

    private static final int FIRST_BYTES = 512;
    private static final int CHUNK_BYTES = 64 << 10;

    private final ChannelHandlerContext context;
    private final ByteBudget budget;
    private final Runnable onSent;
    private final Runnable endOfTurn = this::endTurn;
    private ByteBuf chunk = Unpooled.EMPTY_BUFFER;
    private long writtenBytes;
    private long sentBytes;
    private boolean isFlushDue;

    /**
     * @param budget of all connections
     * @param onSent is told in a task of its own that replies have been given to the socket, or have left it late
     */
    ReplyBuffer(ChannelHandlerContext context, ByteBudget budget, Runnable onSent) {
        this.context = context;
        this.budget = budget;
        this.onSent = onSent;
    }

    long unsentBytes() {
        return writtenBytes - sentBytes + chunk.readableBytes();
    }

    /** Whether the socket has not taken all that it was given. */
    boolean isStuck() {
        return writtenBytes > sentBytes;
    }

    /** Since the connection began. */
    long sentBytes() {
        return sentBytes;
    }

    /** Whether more commands may begin. When the memory is scarce, a client has to read first. */
    boolean isWritable() {
        long unsent = unsentBytes();
        return unsent < (budget.heldBytes() < budget.maxBytes() / 2 ? MAX_BYTES : ByteBudget.SMALL_BYTES);
    }

    /** Whether a reply of about this size fits the budget. A small one does, and so does that of the only holder. */
    boolean hasRoomFor(long bytes) {
        long all = budget.heldBytes();
        return unsentBytes() + bytes <= ByteBudget.SMALL_BYTES
                || all <= unsentBytes()
                || all + bytes <= budget.maxBytes();
    }

    /** Whether it holds much while the budget is exceeded by half. */
    boolean isOverdrawn() {
        return unsentBytes() > CHUNK_BYTES && budget.heldBytes() > budget.maxBytes() + budget.maxBytes() / 2;
    }

    @Override
    public ByteBuf room(int bytes) {
        if (chunk.maxWritableBytes() < bytes) {
            boolean isFirst = !chunk.isReadable();
            write();
            chunk = context.alloc().ioBuffer(isFirst ? Math.max(bytes, FIRST_BYTES) : CHUNK_BYTES, CHUNK_BYTES);
        }
        return chunk;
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
        isFlushDue = false;
        onSent.run();
    }

    private void write() {
        ByteBuf full = chunk;
        int bytes = full.readableBytes();
        chunk = Unpooled.EMPTY_BUFFER;
        if (bytes > 0) {
            writtenBytes += bytes;
            budget.add(bytes);
            var _ = context.writeAndFlush(full).addListener(_ -> sent(bytes));
        }
    }

    private void sent(int bytes) {
        sentBytes += bytes;
        budget.release(bytes);
        flushSoon();
    }

    /** Frees what was not given to the socket. */
    void discard() {
        chunk.release();
        chunk = Unpooled.EMPTY_BUFFER;
    }
}
