package io.dotkv.redis.port;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.MemoryAccount;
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
 * ones in a {@link SpoolFile} if they were {@linkplain #spool moved} there, and the newer ones in memory. A long reply
 * can bring a file of its own.
 *
 * <p>Threading: the loop of the connection. One call of the file is under way at a time.
 */
final class ReplyQueue {

    static final int CHUNK_BYTES = 64 << 10;

    private final ChannelHandlerContext context;
    private final MemoryAccount.Reservation held;
    private final ByteBudget unsentOfAll;
    private final SpoolSpace space;
    private final Runnable onChange;
    private final ArrayDeque<Pending> waiting = new ArrayDeque<>(0);
    private @Nullable SpoolFile file;
    private long sentBytes;
    private long socketBytes;
    private long fileBytes;
    private long laterFileBytes;
    private long waitingBytes;
    private boolean isFileBusy;
    private boolean isRefused;
    private boolean isDiscarded;
    private boolean hasFailed;

    private sealed interface Pending {}

    private record InMemory(ByteBuf chunk) implements Pending {}

    private record InFile(SpoolFile file, long bytes) implements Pending {}

    /**
     * @param account counts what waits in memory
     * @param onChange is told that bytes have left the memory, or that {@link #advance} may have work
     */
    ReplyQueue(
            ChannelHandlerContext context,
            MemoryAccount account,
            ByteBudget unsentOfAll,
            SpoolSpace space,
            Runnable onChange) {
        this.context = context;
        this.held = account.new Reservation();
        this.unsentOfAll = unsentOfAll;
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
        return fileBytes + laterFileBytes;
    }

    /** In memory, behind those of the socket and of the file. */
    long waitingBytes() {
        return waitingBytes;
    }

    void add(ByteBuf chunk) {
        waitingBytes += chunk.readableBytes();
        waiting.add(new InMemory(chunk));
        advance();
    }

    void add(SpoolFile later, long bytes) {
        laterFileBytes += bytes;
        waiting.add(new InFile(later, bytes));
        advance();
    }

    /** Gives the socket what it takes. */
    void advance() {
        while (socketBytes == 0 && !isFileBusy && !isDiscarded) {
            if (fileBytes > 0) {
                readFile();
            } else if (waiting.isEmpty()) {
                closeFile();
                break;
            } else {
                closeFile();
                begin(waiting.removeFirst());
            }
        }
        count();
    }

    private void begin(Pending next) {
        switch (next) {
            case InMemory(ByteBuf chunk) -> {
                waitingBytes -= chunk.readableBytes();
                send(chunk);
            }
            case InFile(SpoolFile own, long bytes) -> {
                file = own;
                fileBytes = bytes;
                laterFileBytes -= bytes;
            }
        }
    }

    private void count() {
        if (waitingBytes != held.bytes()) {
            unsentOfAll.add(waitingBytes - held.bytes());
            held.resize(waitingBytes);
        }
    }

    boolean isInTheWay() {
        return held.isInTheWay();
    }

    private void send(ByteBuf chunk) {
        socketBytes = chunk.readableBytes();
        var _ = context.writeAndFlush(chunk).addListener(written -> {
            sentBytes += socketBytes;
            hasFailed |= !written.isSuccess();
            socketBytes = 0;
            onChange.run();
        });
    }

    private void readFile() {
        int bytes = (int) Math.min(fileBytes, CHUNK_BYTES);
        callFile(Objects.requireNonNull(file), open -> open.take(bytes), (read, thrown) -> {
            if (thrown != null) {
                discard();
                context.pipeline().fireExceptionCaught(thrown);
            } else if (!isDiscarded) {
                fileBytes -= bytes;
                send(Unpooled.wrappedBuffer(read));
            }
        });
    }

    /**
     * Moves what waits in memory to the file, and tells whether the file is at work. If the file refuses, the bytes
     * stay, and nothing is tried until {@link #retry}.
     */
    boolean spool() {
        if (isFileBusy || isRefused || isDiscarded || waitingBytes == 0) {
            return isFileBusy;
        }
        List<Pending> files =
                waiting.stream().takeWhile(InFile.class::isInstance).toList();
        List<ByteBuffer> pieces = waiting.stream()
                .skip(files.size())
                .takeWhile(InMemory.class::isInstance)
                .map(each -> ((InMemory) each).chunk.nioBuffer())
                .toList();
        file = file != null ? file : new SpoolFile(space);
        callFile(
                files.isEmpty() ? file : ((InFile) files.getLast()).file,
                open -> open.append(pieces),
                (isWritten, thrown) -> {
                    isRefused = thrown != null || !isWritten;
                    if (!isRefused) {
                        moved(files, pieces.size());
                    }
                });
        return true;
    }

    /** Chunks were appended to the last of the files before them, or to the present file if there is none. */
    private void moved(List<Pending> files, int chunks) {
        files.forEach(_ -> waiting.removeFirst());
        long bytes = release(chunks);
        if (!files.isEmpty() && files.getLast() instanceof InFile(SpoolFile last, long before)) {
            laterFileBytes += bytes;
            waiting.addFirst(new InFile(last, before + bytes));
            files.reversed().stream().skip(1).forEach(waiting::addFirst);
        } else {
            fileBytes += bytes;
        }
    }

    void retry() {
        isRefused = false;
    }

    private <T> void callFile(SpoolFile open, Function<SpoolFile, T> call, BiConsumer<T, @Nullable Throwable> then) {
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
            switch (waiting.removeFirst()) {
                case InMemory(ByteBuf chunk) -> {
                    bytes += chunk.readableBytes();
                    chunk.release();
                }
                case InFile(SpoolFile own, long _) -> space.thread().execute(own::close);
            }
        }
        waitingBytes -= bytes;
        count();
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
