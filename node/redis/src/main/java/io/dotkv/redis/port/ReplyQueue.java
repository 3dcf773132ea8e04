package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The way of encoded replies to the socket, which is given one chunk at a time. The others wait in order: the older
 * ones in a {@link SpoolFile} if they were {@linkplain #spool moved} there, and the newer ones in memory.
 *
 * <p>Threading: the loop of the connection. One call of the file is under way at a time.
 */
final class ReplyQueue {

    static final int CHUNK_BYTES = 64 << 10;

    private final ChannelHandlerContext context;
    private final ByteBudget budget;
    private final SpoolSpace space;
    private final Runnable onChange;
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(0);
    private @Nullable SpoolFile file;
    private long sentBytes;
    private long socketBytes;
    private long fileBytes;
    private long waitingBytes;
    private boolean isFileBusy;
    private boolean isRefused;
    private boolean isDiscarded;
    private boolean hasFailed;

    /**
     * @param budget of the memory of all connections
     * @param onChange is told that bytes have left the memory, or that {@link #advance} may have work
     */
    ReplyQueue(ChannelHandlerContext context, ByteBudget budget, SpoolSpace space, Runnable onChange) {
        this.context = context;
        this.budget = budget;
        this.space = space;
        this.onChange = onChange;
    }

    /** Since the connection began. */
    long sentBytes() {
        return sentBytes;
    }

    /** Whether the socket has refused some of the {@linkplain #sentBytes sent bytes}. */
    boolean hasFailed() {
        return hasFailed;
    }

    /** Of the chunk that the socket is taking. */
    long socketBytes() {
        return socketBytes;
    }

    long fileBytes() {
        return fileBytes;
    }

    /** In memory, behind those of the socket and of the file. */
    long waitingBytes() {
        return waitingBytes;
    }

    void add(ByteBuf chunk) {
        budget.add(chunk.readableBytes());
        waitingBytes += chunk.readableBytes();
        waiting.add(chunk);
        advance();
    }

    /** Gives the socket what it takes. */
    void advance() {
        while (socketBytes == 0 && !isFileBusy && !isDiscarded) {
            if (fileBytes > 0) {
                readFile();
            } else if (waiting.isEmpty()) {
                closeFile();
                return;
            } else {
                closeFile();
                waitingBytes -= waiting.getFirst().readableBytes();
                send(waiting.removeFirst());
            }
        }
    }

    private void send(ByteBuf chunk) {
        socketBytes = chunk.readableBytes();
        var _ = context.writeAndFlush(chunk).addListener(written -> {
            sentBytes += socketBytes;
            hasFailed |= !written.isSuccess();
            budget.release(socketBytes);
            socketBytes = 0;
            onChange.run();
        });
    }

    private void readFile() {
        int bytes = (int) Math.min(fileBytes, CHUNK_BYTES);
        callFile(open -> open.take(bytes), (read, thrown) -> {
            if (thrown != null) {
                discard();
                context.pipeline().fireExceptionCaught(thrown);
            } else if (!isDiscarded) {
                fileBytes -= bytes;
                budget.add(bytes);
                send(Unpooled.wrappedBuffer(read));
            }
        });
    }

    /** Moves what waits in memory to the file. If that refuses, it stays, and nothing is tried until {@link #retry}. */
    void spool() {
        if (isFileBusy || isRefused || isDiscarded || waiting.isEmpty()) {
            return;
        }
        file = file != null ? file : new SpoolFile(space);
        List<ByteBuffer> pieces = waiting.stream().map(ByteBuf::nioBuffer).toList();
        callFile(open -> open.append(pieces), (isWritten, thrown) -> {
            isRefused = thrown != null || !isWritten;
            if (!isRefused) {
                fileBytes += release(pieces.size());
            }
        });
    }

    void retry() {
        isRefused = false;
    }

    private <T> void callFile(Function<SpoolFile, T> call, BiConsumer<T, @Nullable Throwable> then) {
        SpoolFile open = Objects.requireNonNull(file);
        isFileBusy = true;
        var _ = CompletableFuture.supplyAsync(() -> call.apply(open), space.thread())
                .whenComplete((value, thrown) -> context.executor().execute(() -> {
                    isFileBusy = false;
                    then.accept(value, thrown);
                    if (isDiscarded) {
                        discard();
                    }
                    onChange.run();
                }));
    }

    /** Frees the first chunks that wait, and says how large they were. */
    private long release(int chunks) {
        long bytes = 0;
        for (int left = chunks; left > 0; left--) {
            bytes += waiting.getFirst().readableBytes();
            waiting.removeFirst().release();
        }
        waitingBytes -= bytes;
        budget.release(bytes);
        return bytes;
    }

    private void closeFile() {
        if (file != null) {
            space.thread().execute(file::close);
            file = null;
        }
    }

    /** Frees what was not given to the socket, as soon as the file does not use it. */
    void discard() {
        isDiscarded = true;
        if (!isFileBusy) {
            release(waiting.size());
            closeFile();
        }
    }
}
