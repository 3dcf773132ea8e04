package io.dotkv.server.limits;

import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.ClientMemory;
import io.dotkv.kernel.MemoryAccount;
import io.dotkv.wire.ArrivingBytes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes of partially received requests, which the transport keeps outside of the heap. Large requests
 * usually wait for their room, but each has sent its first window by then, and some do not announce their length.
 * Beyond this limit a single call is refused before anything is done. Streams are not, because each of their messages
 * waits for its room.
 *
 * <p>Also limits what compressed requests take on the heap. Their size is known only when they have arrived, so they
 * cannot wait for it. Any thread.
 */
public final class IncomingRequests extends ServerStreamTracer.Factory {
    private static final Context.Key<Incoming> OF_CALL = Context.key("dotkv-incoming");

    private final ByteBudget bytes;
    private final MemoryAccount requests;
    private final long maxTextBytes;

    public IncomingRequests(MemoryPlan memory, MemoryAccount requests) {
        this.bytes = new ByteBudget(memory.incomingBytes());
        this.requests = requests;
        this.maxTextBytes = memory.textBytes();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Incoming();
    }

    /**
     * Has the present call refused when its request finds no room. Called when the call begins, on the transport's
     * thread.
     */
    public static void onNoRoom(Runnable refusal) {
        Incoming incoming = OF_CALL.get();
        if (incoming != null) {
            incoming.refusal = refusal;
        }
    }

    /** Tells the listeners of the present call how much more its request takes when it is parsed. */
    static void expanded(long more) {
        Incoming incoming = OF_CALL.get();
        if (incoming != null) {
            incoming.arriving.arrived(more);
        }
    }

    /**
     * Reserves the memory for so many unpacked bytes of the present call's request, until {@link #handled} or the end
     * of the call. Without room, it throws a refusal of {@link NoRoom}.
     */
    static void unpacked(long totalBytes) {
        Incoming incoming = OF_CALL.get();
        if (incoming != null && totalBytes > ClientMemory.FREE_MESSAGE_BYTES) {
            incoming.reserveUnpacked(totalBytes);
        }
    }

    /** The longest text that a field of the present call's request may have. */
    static long maxTextBytes() {
        Incoming incoming = OF_CALL.get();
        return incoming == null ? Long.MAX_VALUE : incoming.node().maxTextBytes;
    }

    /** The handler of a stream has taken the last message of the present call. */
    public static void handled() {
        Incoming incoming = OF_CALL.get();
        if (incoming != null) {
            incoming.unpacked.release();
        }
    }

    /** What has come in of the next message of one call. The transport's thread, but for the end. */
    private final class Incoming extends ServerStreamTracer {
        private final ByteBudget.Share ofCall = bytes.new Share();
        private final MemoryAccount.Reservation unpacked = requests.new Reservation();
        private final ArrivingBytes arriving = new ArrivingBytes();
        private volatile boolean isClosed;
        private volatile @Nullable Runnable refusal;

        IncomingRequests node() {
            return IncomingRequests.this;
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValues(OF_CALL, this, ArrivingBytes.KEY, arriving);
        }

        @Override
        public void inboundWireSize(long more) {
            ofCall.add(more);
            long own = ofCall.heldBytes();
            long all = bytes.heldBytes();
            arriving.arrived(more);
            Runnable refuse = refusal;
            if (refuse != null && all > bytes.maxBytes() && own > ClientMemory.FREE_MESSAGE_BYTES && own < all) {
                refusal = null;
                refuse.run();
            }
        }

        /**
         * Under load, the requests that have waited fill the account. So unpacked ones may fill as much again. A
         * refusal would end a whole stream, so there it hits only a message that is far larger than any value.
         */
        void reserveUnpacked(long totalBytes) {
            boolean mayRefuse = refusal != null || totalBytes > maxTextBytes;
            if (mayRefuse && requests.heldBytes() - unpacked.bytes() > 2 * requests.maxBytes()) {
                unpacked.release();
                throw refusal != null ? NoRoom.forRequest() : NoRoom.forStream();
            }
            unpacked.resize(ClientMemory.COPIES_OF_MESSAGE * totalBytes);
            // Another thread can end the call meanwhile.
            if (isClosed) {
                unpacked.release();
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long messageBytes) {
            ofCall.release();
        }

        @Override
        public void streamClosed(Status status) {
            isClosed = true;
            ofCall.release();
            unpacked.release();
        }
    }
}
