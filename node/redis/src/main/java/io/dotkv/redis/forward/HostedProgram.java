package io.dotkv.redis.forward;

import io.dotkv.bus.Topic;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.redis.forward.FromHome.Relayed;
import io.dotkv.redis.forward.ProgramStreams.Sender;
import io.dotkv.redis.session.EndedCall;
import io.dotkv.redis.session.RemoteClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A program that the home runs for a client of another node. This class sends the program's outcome and messages back
 * on the stream from that node. That node publishes the messages on its <i>bus</i>, which delivers them to the
 * subscribers in the cluster.
 *
 * <p>A {@code PUBLISH} can make the program wait until the bus has room. Keyspace notifications, lines of
 * {@code MONITOR} and reports of ended commands cannot, so they are dropped if the stream is congested. Any thread.
 */
final class HostedProgram implements RemoteClient {

    /** After this many bytes of published messages, the program waits until the bus of its client's node has room. */
    private static final long WINDOW_BYTES = 256 << 10;

    private static final long MESSAGE_OVERHEAD_BYTES = 128;

    /**
     * How long the program waits for room, while it holds its latches. If the stream is still congested after that
     * time, the program's further messages are dropped.
     */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int CALLS_OF_MESSAGE = 128;

    /** The client's node has reserved nothing. So it runs a program with a larger reply itself. */
    private static final long MAX_REPLY_BYTES = 1 << 20;

    /**
     * What the programs of one stream share.
     *
     * @param node the name of the node of their clients
     * @param replies counts their large replies that wait for their commits
     */
    record Origin(String node, Sender<FromHome> stream, ByteBudget replies, Scheduler scheduler) {}

    private final long id;
    private final String node;
    private final long slowMicros;
    private final Sender<FromHome> stream;
    private final Scheduler scheduler;
    private final ByteBudget.Share reply;
    private List<EndedCall> calls = new ArrayList<>();
    private CompletableFuture<Boolean> hasRoom = CompletableFuture.completedFuture(true);
    private final CompletableFuture<Boolean> isWaived = new CompletableFuture<>();
    private final AtomicBoolean hasAskedToWaive = new AtomicBoolean();
    private long windowBytes;
    private volatile boolean hasMonitorGap;

    HostedProgram(long id, long slowMicros, Origin origin) {
        this.id = id;
        this.slowMicros = slowMicros;
        this.node = origin.node();
        this.stream = origin.stream();
        this.reply = origin.replies().new Share();
        this.scheduler = origin.scheduler();
    }

    @Override
    public String node() {
        return node;
    }

    @Override
    public boolean isSlow(long micros) {
        return slowMicros >= 0 && micros >= slowMicros;
    }

    @Override
    public CompletionStage<?> publish(Topic topic, Bytes payload) {
        boolean waits;
        synchronized (this) {
            if (!hasRoom.getNow(true)) {
                return hasRoom;
            }
            windowBytes += MESSAGE_OVERHEAD_BYTES + topic.name().length() + payload.length();
            waits = windowBytes >= WINDOW_BYTES;
        }
        CompletionStage<?> room = waits ? beginWait() : CompletableFuture.completedFuture(true);
        stream.send(new Relayed(id, topic, payload, waits ? Relayed.Kind.AWAITED : Relayed.Kind.PUBLISHED));
        return room;
    }

    @Override
    public CompletionStage<?> room() {
        synchronized (this) {
            if (!hasRoom.getNow(true)) {
                return hasRoom;
            }
        }
        CompletionStage<?> room = beginWait();
        stream.send(new FromHome.AwaitRoom(id));
        return room;
    }

    private CompletionStage<?> beginWait() {
        CompletableFuture<Boolean> room = new CompletableFuture<>();
        synchronized (this) {
            windowBytes = 0;
            hasRoom = room;
        }
        Scheduler.Cancellable timer = scheduler.schedule(() -> room.complete(!stream.isBehind()), PATIENCE_NANOS);
        var _ = room.thenRun(timer::cancel);
        return room;
    }

    /** Ends the program's wait for the bus of the client's node. With false, its further messages are dropped. */
    void proceed(boolean isThereRoom) {
        CompletableFuture<Boolean> room;
        synchronized (this) {
            room = hasRoom;
        }
        room.complete(isThereRoom);
    }

    /** Asks the client's node to waive the program's ticket. The result is false if it has not answered in time. */
    CompletionStage<Boolean> waive() {
        if (hasAskedToWaive.compareAndSet(false, true)) {
            Scheduler.Cancellable timer = scheduler.schedule(() -> isWaived.complete(false), PATIENCE_NANOS);
            var _ = isWaived.thenRun(timer::cancel);
            stream.send(new FromHome.Waive(id));
        }
        return isWaived;
    }

    void waived() {
        isWaived.complete(true);
    }

    /** Ends all waits for the client's node. */
    void broken() {
        proceed(false);
        isWaived.complete(false);
    }

    /** Drops the message if the stream is congested. An empty line then tells clients of {@code MONITOR} of the gap. */
    @Override
    public void offer(Topic topic, Bytes payload) {
        if (!stream.isBehind()) {
            stream.send(new Relayed(id, topic, payload, Relayed.Kind.NOTIFICATION));
        } else if (topic.equals(Topic.MONITOR) && !hasMonitorGap) {
            hasMonitorGap = true;
            stream.send(new Relayed(id, topic, Bytes.EMPTY, Relayed.Kind.NOTIFICATION));
        }
    }

    @Override
    public void ended(EndedCall call) {
        List<EndedCall> full;
        synchronized (this) {
            calls.add(call);
            if (calls.size() < CALLS_OF_MESSAGE) {
                return;
            }
            full = takeCalls();
        }
        if (!stream.isBehind()) {
            stream.send(new FromHome.Calls(id, full));
        }
    }

    private synchronized List<EndedCall> takeCalls() {
        List<EndedCall> taken = calls;
        calls = new ArrayList<>();
        return taken;
    }

    /** Takes room for a large reply on the stream, unless that is congested or soon will be. */
    boolean admitsReply(long bytes) {
        return bytes <= MAX_REPLY_BYTES && !stream.isBehind() && reply.grow(bytes);
    }

    void end(ProgramOutcome outcome) {
        reply.release();
        stream.send(new FromHome.Ended(id, takeCalls(), outcome));
    }
}
