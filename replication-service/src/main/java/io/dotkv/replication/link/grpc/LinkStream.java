package io.dotkv.replication.link.grpc;

import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.link.v1.LinkServiceGrpc;
import io.dotkv.proto.link.v1.SendRequest;
import io.dotkv.proto.link.v1.SendResponse;
import io.dotkv.replication.api.LinkMessage;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The stream to the replication layer of one member. The next message opens it again after it has broken. A stream on
 * which nothing is heard is given up, because TCP is slow to notice the end of a cut.
 *
 * <p>{@link #send} is for any thread. All else runs on the scheduler, which also compresses.
 */
final class LinkStream {

    /** Heartbeats go once a second, and are answered. */
    static final long SILENCE_NANOS = 3_000_000_000L;

    private static final long REOPEN_NANOS = 100_000_000;

    private final String sender;
    private final Channel channel;
    private final Scheduler scheduler;
    private final Clock clock;
    private final SendQueue queue;
    private final AtomicBoolean isFlushDue = new AtomicBoolean();
    private volatile long usedNanos;
    private @Nullable Call call;
    private long openedNanos;

    LinkStream(String sender, Channel channel, Scheduler scheduler, Clock clock, long maxBytes) {
        this.sender = sender;
        this.channel = channel;
        this.scheduler = scheduler;
        this.clock = clock;
        this.queue = new SendQueue(maxBytes);
        this.usedNanos = clock.monotonicNanos();
        this.openedNanos = usedNanos - REOPEN_NANOS;
    }

    void send(LinkMessage message) {
        long nowNanos = clock.monotonicNanos();
        usedNanos = nowNanos;
        queue.add(message, nowNanos);
        flushSoon();
    }

    long unusedForNanos() {
        return clock.monotonicNanos() - usedNanos;
    }

    /** Ends the present call, if there is one. */
    void cancel(String why) {
        if (call != null) {
            call.rpc.cancel(why, null);
            call.writer.close();
            call = null;
        }
    }

    private void flushSoon() {
        if (isFlushDue.compareAndSet(false, true)) {
            scheduler.execute(this::flush);
        }
    }

    /** Sends one batch, so that the streams to other members get their turns. */
    private void flush() {
        isFlushDue.set(false);
        long nowNanos = clock.monotonicNanos();
        if (call != null && (call.isClosed || nowNanos - call.heardNanos > SILENCE_NANOS)) {
            cancel("the stream is silent");
        }
        if (call == null && nowNanos - openedNanos >= REOPEN_NANOS) {
            openedNanos = nowNanos;
            call = new Call(nowNanos);
            call.rpc.start(call, new Metadata());
            call.rpc.request(Integer.MAX_VALUE);
        }
        if (call != null && call.rpc.isReady()) {
            List<LinkMessage> batch = queue.take(nowNanos);
            if (!batch.isEmpty()) {
                call.writer.write(batch, call.rpc::sendMessage);
                flushSoon();
            }
        }
    }

    private final class Call extends ClientCall.Listener<SendResponse> {
        private final ClientCall<SendRequest, SendResponse> rpc =
                channel.newCall(LinkServiceGrpc.getSendMethod(), CallOptions.DEFAULT);
        private final BatchDeflater writer = new BatchDeflater(sender);
        private volatile long heardNanos;
        private volatile boolean isClosed;

        Call(long nowNanos) {
            this.heardNanos = nowNanos;
        }

        @Override
        public void onReady() {
            flushSoon();
        }

        @Override
        public void onMessage(SendResponse response) {
            heardNanos = clock.monotonicNanos();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            isClosed = true;
        }
    }
}
