package io.dotkv.server.connection;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the messages that a client sends on one gRPC stream, and lets each large one wait for its memory. The window
 * is closed while a message waits, and then opens for just that message. The reservation ends when the message has
 * arrived. A handler that keeps the message counts it from then on.
 *
 * <p>A client can always send a window without a reservation. So only a few busy streams of a node get a wide one.
 * A compressed message can be large although it is short. It closes the window while others have to wait.
 *
 * <p>Threading: the loop of the connection.
 */
final class StreamedMessages {
    private static final int BUSY_WINDOW_BYTES = 1 << 20;

    /** A stream that has not sent a whole wide window within this time gives it back. */
    private static final int BUSY_SECONDS = 10;

    private final OpenConnection connection;
    private final MemoryAccount requests;
    private final ByteBudget.Share wideWindow;
    private final IntConsumer resizeWindow;
    private final Runnable flush;
    private final MessagePrefix prefix = new MessagePrefix();
    private int windowBytes = StreamWindows.FIRST_BYTES;
    private long receivedBytes;
    private long missingBytes;
    private long messages;
    private @Nullable CallRoom room;
    private boolean isGranted;
    private boolean hasCompressed;

    /** @param wideWindows is shared by the streams of all clients */
    StreamedMessages(
            OpenConnection connection,
            MemoryAccount requests,
            ByteBudget wideWindows,
            IntConsumer resizeWindow,
            Runnable flush) {
        this.connection = connection;
        this.requests = requests;
        this.wideWindow = wideWindows.new Share();
        this.resizeWindow = resizeWindow;
        this.flush = flush;
    }

    /** Whether a whole message has arrived. */
    boolean hasBegun() {
        return messages > 0;
    }

    /** The length of the message that is arriving; 0 between two. */
    long arrivingBytes() {
        return missingBytes > 0 ? prefix.length() : 0;
    }

    /** Notes the data of a frame, and leaves it unread. */
    void read(ByteBuf data) {
        receivedBytes += data.readableBytes();
        for (int at = data.readerIndex(); at < data.writerIndex(); ) {
            if (!prefix.isWhole()) {
                at = prefix.read(data, at);
                hasCompressed |= prefix.isCompressed();
                missingBytes = prefix.isWhole() ? prefix.length() : 0;
            } else {
                int bytes = (int) Math.min(missingBytes, data.writerIndex() - at);
                missingBytes -= bytes;
                at += bytes;
            }
            if (prefix.isWhole() && missingBytes == 0) {
                endMessage();
            }
        }
        if (room != null) {
            room.received(false);
        }
    }

    private void endMessage() {
        prefix.reset();
        messages++;
        if (isGranted) {
            releaseRoom();
        }
    }

    /** Begins the wait of a large message, and gives the stream the window that it may have now. */
    void control() {
        if (room == null && connection.isTrusted()) {
            boolean isLarge = arrivingBytes() > ClientMemory.FREE_MESSAGE_BYTES;
            if (isLarge || (hasCompressed && requests.isFull())) {
                CallRoom awaited = new CallRoom(connection, requests);
                long message = isLarge ? messages : -1;
                room = awaited;
                awaited.reserve(isLarge ? prefix.length() : 1, () -> granted(awaited, message));
            }
        }
        hasCompressed = false;
        if (receivedBytes > StreamWindows.FIRST_BYTES
                && wideWindow.heldBytes() == 0
                && connection.isTrusted()
                && wideWindow.grow(BUSY_WINDOW_BYTES)) {
            keepWideWhileBusy();
        }
        long usual = Math.max(StreamWindows.FIRST_BYTES, wideWindow.heldBytes());
        // Netty refills a window only when half of it is used, and a handler that is behind uses nothing.
        int wanted = Math.toIntExact(isGranted ? usual + Math.max(usual, missingBytes) : room == null ? usual : 0);
        if (wanted != windowBytes) {
            windowBytes = wanted;
            resizeWindow.accept(wanted);
        }
    }

    private void keepWideWhileBusy() {
        receivedBytes = 0;
        Runnable look = () -> {
            if (wideWindow.heldBytes() > 0 && receivedBytes >= BUSY_WINDOW_BYTES) {
                keepWideWhileBusy();
            } else if (wideWindow.heldBytes() > 0) {
                receivedBytes = 0;
                wideWindow.release();
                control();
            }
        };
        var _ = connection.loop().schedule(look, BUSY_SECONDS, TimeUnit.SECONDS);
    }

    /** A message that has fitted into the open window is there already. Then it is the next one that has waited. */
    private void granted(CallRoom awaited, long message) {
        if (message == messages) {
            isGranted = true;
            awaited.awaitClient(0);
        } else {
            releaseRoom();
        }
        control();
        flush.run();
    }

    private void releaseRoom() {
        if (room != null) {
            room.release();
        }
        room = null;
        isGranted = false;
    }

    /** The stream is closed. */
    void release() {
        releaseRoom();
        wideWindow.release();
    }
}
