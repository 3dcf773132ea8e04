package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import io.dotkv.wire.ArrivingBytes;
import io.dotkv.wire.SerialTask;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The server side of one stream of the data path. A message of calls is given to the storage at once; the answers,
 * which come on any thread and in any order, queue up and are sent by one drain at a time, as many to a message as
 * there are.
 *
 * <p>Memory is bounded by asking for the next message only while calls in work and answers not yet sent are few: a
 * client that does not take its answers is not listened to either.
 */
public final class ExchangeHandler implements StreamObserver<ExchangeRequest> {
    private static final ExchangeResponse GREETING = ExchangeResponse.newBuilder()
            .setTakesPacked(true)
            .setFormat(Feature.CURRENT_FORMAT)
            .build();

    private final CallDispatcher dispatcher;
    private final ExchangePorts ports;
    private final ExchangeSettings settings;
    private final ServerCallStreamObserver<ExchangeResponse> responses;
    private final SerialTask drain;
    private final Queue<QueuedReply> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unsentReplies = new AtomicInteger();
    private final AtomicInteger callsInWork = new AtomicInteger();
    /** Of calls in work and of answers not yet sent. */
    private final AtomicLong bytes = new AtomicLong();

    private final TransitTime transit = new TransitTime();
    private final AtomicLong echo = new AtomicLong();
    private final AtomicBoolean paused = new AtomicBoolean();
    private volatile long sentNanos;
    private volatile boolean owesHeartbeat;
    private volatile boolean halfClosed;
    private volatile boolean over;
    private volatile @Nullable Status failure;

    public ExchangeHandler(
            Storage storage,
            ExchangePorts ports,
            ExchangeSettings settings,
            ServerCallStreamObserver<ExchangeResponse> responses) {
        this.ports = ports;
        this.settings = settings;
        this.responses = responses;
        dispatcher = new CallDispatcher(
                this, storage, ports.tracer(), settings.timeouts().limits());
        drain = new SerialTask(ports.sender(), this::sendWhatWaits);
    }

    /** Greets the client, who knows by it that the stream stands and may pack calls, and takes the first message. */
    public void open() {
        responses.setOnReadyThreshold(settings.batches().sendAheadBytes());
        responses.disableAutoRequest();
        responses.setOnReadyHandler(drain::wake);
        responses.setOnCancelHandler(this::forget);
        ArrivingBytes.listen(_ -> showLife());
        send(GREETING);
        responses.request(1);
    }

    /** A probe can be behind a large message for longer than the client waits for its echo. */
    private void showLife() {
        if (ports.clock().monotonicNanos() - sentNanos >= SilenceDetector.DOUBT_NANOS / 2) {
            owesHeartbeat = true;
            drain.wake();
        }
    }

    private void send(ExchangeResponse message) {
        sentNanos = ports.clock().monotonicNanos();
        owesHeartbeat = false;
        responses.onNext(message);
    }

    @Override
    public void onNext(ExchangeRequest request) {
        if (over || failure != null) {
            return;
        }
        List<PackedRecord> packed;
        try {
            packed = request.hasPacked() ? PackedFrame.decode(request.getPacked()) : List.of();
            admit(packed, request.getCallsList());
        } catch (MalformedException e) {
            fail(String.valueOf(e.getMessage()));
            return;
        }
        long now = ports.clock().monotonicNanos();
        long lateNanos =
                transit.lateNanos(request.getSentMicros(), now + ports.clock().skippedNanos());
        request.getGivenUpList().forEach(dispatcher::giveUp);
        for (PackedRecord call : packed) {
            dispatcher.begin(call, now - lateNanos);
        }
        for (Call call : request.getCallsList()) {
            dispatcher.begin(call, now - lateNanos, lateNanos);
        }
        if (request.getProbe() != 0) {
            echo.set(request.getProbe());
            drain.wake();
        }
        takeNextOrPause();
    }

    /** Counts the calls of one message as in work. */
    private void admit(List<PackedRecord> packed, List<Call> calls) throws MalformedException {
        int count = packed.size() + calls.size();
        if (count > PackedFrame.MAX_RECORDS) {
            throw new MalformedException("a message has at most " + PackedFrame.MAX_RECORDS + " calls, not " + count);
        }
        long size = 0;
        for (PackedRecord call : packed) {
            size += call.sizeBytes();
        }
        for (Call call : calls) {
            if (call.getId() == 0) {
                throw new MalformedException("a call needs an id to be answered by, a positive number");
            }
            size += call.getSerializedSize();
        }
        callsInWork.addAndGet(count);
        bytes.addAndGet(size);
    }

    /** Takes an answer after which more will come for the same call. */
    void reply(QueuedReply reply) {
        enqueue(reply, 0);
    }

    private void enqueue(QueuedReply reply, int freedBytes) {
        if (over) {
            return;
        }
        unsentReplies.incrementAndGet();
        bytes.addAndGet(reply.sizeBytes() - freedBytes);
        unsent.add(reply);
        drain.wake();
    }

    /** Takes the last answer of a call of this size. */
    void lastReply(QueuedReply reply, int sizeOfCall) {
        enqueue(reply, sizeOfCall);
        callsInWork.decrementAndGet();
        takeNextIfPaused();
        if (halfClosed) {
            drain.wake();
        }
    }

    /** Whether so many bytes more may wait to be sent; always when nothing else does. */
    boolean hasRoomFor(int size) {
        return unsentReplies.get() == 0
                || bytes.get() + size <= 2 * settings.inFlight().bytes();
    }

    int maxReplyBytes() {
        return settings.batches().maxItemBytes();
    }

    private boolean hasRoom() {
        return callsInWork.get() + unsentReplies.get() < settings.inFlight().calls()
                && bytes.get() < settings.inFlight().bytes();
    }

    private void takeNextOrPause() {
        if (hasRoom()) {
            responses.request(1);
            return;
        }
        paused.set(true);
        takeNextIfPaused();
    }

    private void takeNextIfPaused() {
        if (paused.get() && hasRoom() && paused.compareAndSet(true, false)) {
            responses.request(1);
        }
    }

    private void sendWhatWaits() {
        try {
            while (!over && failure == null && responses.isReady() && hasNews()) {
                send(nextBatch());
                takeNextIfPaused();
            }
            endIfDue();
        } catch (RuntimeException e) {
            // The call ended under our hands: there is nobody to answer any more.
            forget();
        }
    }

    private boolean hasNews() {
        return !unsent.isEmpty() || echo.get() != 0 || owesHeartbeat;
    }

    private ExchangeResponse nextBatch() {
        QueuedReply.Batch batch = new QueuedReply.Batch();
        int count = 0;
        int size = 0;
        for (QueuedReply reply = unsent.peek();
                reply != null && count < settings.batches().calls();
                reply = unsent.peek()) {
            int more = reply.sizeBytes();
            if (count > 0 && size + more > settings.batches().bytes()) {
                break;
            }
            count++;
            size += more;
            batch.add(reply);
            unsent.remove();
        }
        unsentReplies.addAndGet(-count);
        bytes.addAndGet(-size);
        return batch.build(echo.getAndSet(0));
    }

    private void endIfDue() {
        Status status = failure;
        if (over) {
            return;
        }
        if (status != null) {
            responses.onError(status.asException());
            forget();
        } else if (halfClosed && callsInWork.get() == 0 && unsent.isEmpty()) {
            responses.onCompleted();
            forget();
        }
    }

    private void fail(String why) {
        failure = Status.INVALID_ARGUMENT.withDescription(why);
        drain.wake();
    }

    /** Nobody is there any more: what is not begun is not to be. */
    private void forget() {
        over = true;
        unsent.clear();
        dispatcher.giveUpAll();
    }

    @Override
    public void onError(Throwable gone) {
        forget();
    }

    @Override
    public void onCompleted() {
        halfClosed = true;
        drain.wake();
    }
}
