package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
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

    private static final int FIRST_BYTES = 512;
    private static final int CHUNK_BYTES = ReplyQueue.CHUNK_BYTES;

    private final ChannelHandlerContext context;
    private final ByteBudget budget;
    private final Runnable onSent;
    private final Runnable endOfTurn = this::endTurn;
    private final ReplyQueue queue;
    private ByteBuf chunk = Unpooled.EMPTY_BUFFER;
    private boolean isFlushDue;
    private final ArrayDeque<Mark> marks = new ArrayDeque<>(0);

    /** Somebody waits until so many bytes have been sent. */
    private record Mark(long bytes, CompletableFuture<Boolean> isSent) {}

    /**
     * @param budget of all connections
     * @param onSent is told in a task of its own that replies have been given to the socket, or have left it late
     */
    ReplyBuffer(ChannelHandlerContext context, ByteBudget budget, SpoolSpace space, Runnable onSent) {
        this.context = context;
        this.budget = budget;
        this.onSent = onSent;
        this.queue = new ReplyQueue(context, budget, space, this::flushSoon);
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
    void spool() {
        queue.spool();
    }

    /** See {@link ReplyQueue#retry}. */
    void retrySpool() {
        queue.retry();
        flushSoon();
    }

    /** Whether more commands may begin. When the memory is scarce, a client has to read first. */
    boolean isWritable() {
        long waiting = heldBytes() - queue.socketBytes();
        return waiting < (budget.heldBytes() < budget.maxBytes() / 2 ? MAX_BYTES : ByteBudget.SMALL_BYTES);
    }

    /** Whether a reply of about this size fits the budget. A small one does, and so does that of the only holder. */
    boolean hasRoomFor(long bytes) {
        long all = budget.heldBytes();
        return heldBytes() + bytes <= ByteBudget.SMALL_BYTES || all <= heldBytes() || all + bytes <= budget.maxBytes();
    }

    /** Whether it holds much while the budget is exceeded by half. */
    boolean isOverdrawn() {
        return heldBytes() > CHUNK_BYTES && budget.heldBytes() > budget.maxBytes() + budget.maxBytes() / 2;
    }

    /**
     * Whether a reply of about this size may exceed the budget. Three budgets leave a quarter of the network memory to
     * other work.
     */
    boolean mayOverdrawBy(long bytes) {
        return hasRoomFor(bytes) || budget.heldBytes() + bytes <= 3 * budget.maxBytes();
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
