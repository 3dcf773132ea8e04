package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.Feature;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.storage.v1.ExchangeRequest;
import io.dotkv.proto.storage.v1.ExchangeResponse;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.grpc.codec.StorageAnswerCodec;
import io.dotkv.storage.grpc.codec.StorageStatus;
import io.dotkv.storage.grpc.packed.Confirmations;
import io.dotkv.storage.grpc.packed.PackedFrame;
import io.dotkv.storage.grpc.packed.PackedRecord;
import io.dotkv.wire.SerialTask;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One stream to a storage, seen from the client. The stream is first opened, then established by the server's first
 * message, and finally broken. Any thread can queue calls. One task at a time puts all queued calls into as few
 * messages as possible, as long as the transport takes them. Reads and deltas use the compact, packed encoding if the
 * server's first message on this stream allows it.
 */
public final class ExchangeSession implements ClientResponseObserver<ExchangeRequest, ExchangeResponse> {
    /** Is told when a stream is established and when it breaks, each at most once, on a thread of the transport. */
    public interface Owner {
        void established(ExchangeSession session);

        void broken(ExchangeSession session, String why);
    }

    private final String peer;
    private final Clock clock;
    private final ExchangeSettings settings;
    private final Owner owner;
    private final PendingCalls pending;
    private final Queue<PendingCall> unsent = new ConcurrentLinkedQueue<>();
    private final AtomicLong unsentBytes = new AtomicLong();
    /**
     * One queued call about batches that does not count in {@link #unsentBytes}. A batch can exceed the bound alone.
     */
    private final AtomicReference<@Nullable PendingCall> uncounted = new AtomicReference<>();

    private final Queue<Long> givenUp = new ConcurrentLinkedQueue<>();
    private final SerialTask drain;
    private final long createdNanos;
    private final long skippedNanos;
    private final SilenceDetector silence;
    private final AtomicBoolean broken = new AtomicBoolean();
    private volatile boolean established;
    private volatile boolean packs;
    private volatile boolean wasMisjudged;
    private volatile int format;
    private volatile boolean someEndedUnsent;
    private volatile @Nullable ClientCallStreamObserver<ExchangeRequest> stream;
    /** Set when the gRPC call of the stream has been started. It must not be cancelled earlier. */
    private volatile boolean opened;

    public ExchangeSession(String peer, ExchangePorts ports, ExchangeSettings settings, Owner owner) {
        this.peer = peer;
        this.clock = ports.clock();
        this.createdNanos = clock.monotonicNanos();
        this.skippedNanos = clock.skippedNanos();
        this.silence = new SilenceDetector(createdNanos);
        this.settings = settings;
        this.owner = owner;
        pending = new PendingCalls(settings.inFlight().calls());
        drain = new SerialTask(ports.sender(), this::sendWhatWaits);
    }

    /**
     * Opens the stream in the root context of gRPC. In the context of a handler, the stream would be cancelled together
     * with the handler's call.
     */
    public void open(StorageServiceGrpc.StorageServiceStub stub) {
        Context.ROOT.run(() -> stub.withWaitForReady()
                .withOnReadyThreshold(settings.batches().sendAheadBytes())
                .withInterceptors(new Arrivals())
                .exchange(this));
        opened = true;
        if (broken.get()) {
            cancel("the stream was cancelled while it was opened");
        }
    }

    boolean isEstablished() {
        return established && !broken.get();
    }

    /** Whether the peer seems alive, judged by how long nothing has arrived on the stream. */
    public SilenceDetector.Verdict verdict() {
        return silence.verdict();
    }

    /**
     * Whether the peer may take punctual messages for late, because the two clocks have moved against each other. On a
     * new stream, its {@link TransitTime} begins anew.
     */
    boolean isOutOfStep() {
        return wasMisjudged || hasSlept();
    }

    /** Calls then wait for the next stream. */
    private boolean hasSlept() {
        return clock.skippedNanos() - skippedNanos >= TransitTime.STEP_NANOS;
    }

    /** The peer's format, a version number that tells which features it supports, as given in its first message. */
    int format() {
        return format;
    }

    /** Whether the peer answers probes, which are heartbeats, and has sent something lately. */
    boolean isAnswering() {
        return isEstablished() && silence.isAnswering();
    }

    /**
     * Whether queued calls are about to be sent, so that a further call would share their message. False if the calls
     * wait for the transport or for a silent peer.
     */
    boolean isBatching() {
        return drain.isDue() && !unsent.isEmpty() && silence.isAlive();
    }

    /** Whether a call waits for its answer. */
    public boolean isWaiting() {
        return pending.count() > 0;
    }

    /** Sends a call, or ends it at once. */
    public void send(PendingCall call, long nowNanos) {
        if (!pending.add(call)) {
            call.abandon(
                    Refusal.Reason.OVERLOADED,
                    settings.inFlight().calls() + " calls are already waiting for the storage at " + peer);
            return;
        }
        call.prepare(nowNanos, packs);
        int bytes = call.size();
        if (bytes > settings.batches().maxItemBytes()) {
            abandon(
                    call,
                    Refusal.Reason.NOT_UNDERSTOOD,
                    "the call has " + bytes + " bytes, and a message to the storage at " + peer + " at most "
                            + settings.batches().maxMessageBytes());
            return;
        }
        long waiting = unsentBytes.getAndAdd(bytes);
        boolean exceeds = waiting + bytes > settings.inFlight().bytes();
        if (exceeds && call.isAboutBatches() && uncounted.compareAndSet(null, call)) {
            unsentBytes.addAndGet(-bytes);
        } else if (exceeds && waiting > 0) {
            unsentBytes.addAndGet(-bytes);
            abandon(call, Refusal.Reason.OVERLOADED, "too many bytes are queued for the storage at " + peer);
            return;
        }
        unsent.add(call);
        if (broken.get()) {
            abandon(call, Refusal.Reason.UNREACHABLE, "the stream to the storage at " + peer + " is broken");
        }
        drain.wake();
    }

    /**
     * Ends the calls that are cancelled or past their deadline, tells the peer of calls that their callers have given
     * up, and sends a probe, which is a heartbeat, if one is due.
     *
     * <p>While the {@link #verdict} is not {@code ALIVE}, calls stay in the queue. Such a call can still move to
     * another stream, and if its time runs out, it surely was not executed. Sending resumes when the peer counts as
     * alive again.
     */
    public void sweep(long nowNanos, long idleProbeNanos) {
        boolean wasSilent = !silence.isAlive();
        boolean goesOn =
                silence.look(nowNanos, isWaiting() ? 0 : idleProbeNanos) == SilenceDetector.Verdict.ALIVE && wasSilent;
        long dueNanos = nowNanos - settings.timeouts().grace().toNanos();
        pending.forEach(call -> {
            if (call.deadlineNanos() - dueNanos < 0 || call.isUnwanted()) {
                abandon(call, Refusal.Reason.EXPIRED, "the storage at " + peer + " did not answer before the deadline");
                someEndedUnsent = true;
            } else if (call.turnsGivenUp()) {
                givenUp.add(call.id());
            }
        });
        if (goesOn || someEndedUnsent || !givenUp.isEmpty() || silence.isProbeDue()) {
            drain.wake();
        }
    }

    /**
     * Called after {@link #sweep}. Returns whether the next sweep may wait until the next probe, because no call waits
     * and the peer answers.
     */
    boolean tryRest() {
        return !isWaiting() && silence.tryRest();
    }

    /**
     * Moves calls from this stream to another one, the oldest first. A call moves if the peer has not got it, or if
     * executing it twice does no harm, as with a read. A call that was first sent here also goes on waiting here,
     * because a peer that is slow on every stream would otherwise never be heard. After a sleep, a proposal of strict
     * keys is refused instead, because only its coordinator can tell whether it is too old.
     */
    public void moveTo(ExchangeSession other, long nowNanos) {
        SortedMap<Long, PendingCall> moving = new TreeMap<>();
        pending.forEach(call -> {
            PendingCall copy = call.isFirstSentHere() ? call.repeated() : takeOut(call);
            if (copy != null) {
                moving.put(call.id(), copy);
            }
        });
        moving.values().forEach(moved -> other.send(moved, nowNanos));
    }

    /** Returns the copy of a call for another stream; null if the call stays, or has ended. */
    private @Nullable PendingCall takeOut(PendingCall call) {
        if (!call.mayMove() || !pending.take(call)) {
            return null;
        }
        someEndedUnsent = true;
        // The sending task may mark the call as sent at any moment, even now that it is no longer pending. A marked
        // call that must not run twice cannot move, and ends as unknown. So each call is copied at once.
        PendingCall moved = call.moved();
        if (moved == null) {
            call.unknown("the stream to the storage at " + peer + " became silent when it was sent");
        } else if (call.isProposal() && hasSlept()) {
            call.abandon(Refusal.Reason.EXPIRED, "this machine has slept, or its clock was set");
            return null;
        }
        return moved;
    }

    /** Ends the stream and every call on it. */
    public void abort(String why) {
        breakOff(why);
        if (opened) {
            cancel(why);
        }
    }

    private void cancel(String why) {
        ClientCallStreamObserver<ExchangeRequest> current = stream;
        if (current != null) {
            current.cancel(why, null);
        }
    }

    private void abandon(PendingCall call, Refusal.Reason reason, String why) {
        if (pending.take(call)) {
            call.abandon(reason, why);
        }
    }

    private void breakOff(String why) {
        if (broken.compareAndSet(false, true)) {
            pending.takeAll(call -> call.abandon(Refusal.Reason.UNREACHABLE, why));
            owner.broken(this, why);
        }
    }

    private void sendWhatWaits() {
        ClientCallStreamObserver<ExchangeRequest> current = stream;
        try {
            if (someEndedUnsent) {
                someEndedUnsent = false;
                unsent.removeIf(this::dropIfEnded);
            }
            while (current != null && !broken.get() && current.isReady()) {
                ExchangeRequest batch = nextBatch();
                if (!batch.hasPacked()
                        && batch.getCallsCount() == 0
                        && batch.getGivenUpCount() == 0
                        && batch.getProbe() == 0) {
                    return;
                }
                current.onNext(batch);
            }
        } catch (RuntimeException e) {
            // A transport that throws counts as broken. The outcome of the calls that it was given is unknown.
            abort("sending to the storage at " + peer + " failed: " + e);
        }
    }

    private ExchangeRequest nextBatch() {
        ExchangeRequest.Builder batch = ExchangeRequest.newBuilder();
        long madeNanos = clock.monotonicNanos();
        List<PackedRecord> packed = new ArrayList<>();
        int bytes = 0;
        long freedBytes = 0;
        PendingCall call = silence.isAlive() && !hasSlept() ? unsent.peek() : null;
        while (call != null
                && batch.getCallsCount() + packed.size() < settings.batches().calls()) {
            int size = call.size();
            if (bytes > 0 && bytes + size > settings.batches().bytes()) {
                break;
            }
            unsent.remove();
            freedBytes += dequeued(call);
            call.handOver(Math.min(madeNanos, call.preparedNanos()));
            if (pending.contains(call)) {
                bytes += size;
                call.moveInto(batch, packed);
                madeNanos = Math.min(madeNanos, call.preparedNanos());
            }
            call = unsent.peek();
        }
        unsentBytes.addAndGet(-freedBytes);
        if (!packed.isEmpty()) {
            batch.setPacked(PackedFrame.encode(packed));
        }
        for (Long id = givenUp.poll(); id != null; id = givenUp.poll()) {
            batch.addGivenUp(id);
        }
        return batch.setProbe(silence.nextProbe())
                .setSentMicros(1 + Math.max(0, madeNanos - createdNanos) / 1000)
                .build();
    }

    /** Returns how many bytes a call has counted for in the queue. */
    private int dequeued(PendingCall call) {
        return call.isAboutBatches() && uncounted.compareAndSet(call, null) ? 0 : call.size();
    }

    private boolean dropIfEnded(PendingCall call) {
        boolean ended = !pending.contains(call);
        if (ended) {
            unsentBytes.addAndGet(-dequeued(call));
        }
        return ended;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ExchangeRequest> requests) {
        // Answers are handled as they come, and their number is bounded by the calls, so no flow control is needed.
        requests.disableAutoRequestWithInitial(Integer.MAX_VALUE);
        requests.setOnReadyHandler(drain::wake);
        stream = requests;
    }

    @Override
    public void onNext(ExchangeResponse response) {
        heard(response.getEcho() != 0);
        if (!established) {
            packs = response.getTakesPacked();
            format = response.getFormat();
            if (format < Feature.OLDEST_FORMAT) {
                abort("the storage at " + peer + " runs a release before " + Feature.OLDEST_RELEASE);
                return;
            }
            established = true;
            silence.askForProbe();
            drain.wake();
            owner.established(this);
        }
        for (Reply reply : response.getRepliesList()) {
            PendingCall call = reply.hasAssigned() ? pending.find(reply.getId()) : pending.take(reply.getId());
            if (call != null) {
                answered(call, reply);
            }
        }
        try {
            if (!response.getConfirmations().isEmpty()) {
                Confirmations.decode(response.getConfirmations()).forEach(this::confirmed);
            }
            if (response.hasPacked()) {
                PackedFrame.decode(response.getPacked()).forEach(this::answered);
            }
        } catch (MalformedException e) {
            // It is unknown which calls the message answers, so all calls must end.
            abort("a message of the storage at " + peer + " is malformed: " + e.getMessage());
        }
    }

    private void heard(boolean isEcho) {
        if (silence.heard(isEcho, clock.monotonicNanos())) {
            drain.wake();
        }
    }

    private void confirmed(Confirmations.Range range) {
        Outcome<Confirmation> done = Outcome.done(range.confirmation());
        for (int index = 0; index < range.count(); index++) {
            PendingCall call = pending.take(range.firstId() + index);
            if (call != null) {
                call.confirmed(done);
            }
        }
    }

    private void answered(PackedRecord row) {
        PendingCall call = pending.take(row.id());
        if (call != null) {
            call.answered(row);
        }
    }

    private void answered(PendingCall call, Reply reply) {
        try {
            if (reply.hasRefusal()
                    && call.disproves(StorageAnswerCodec.decode(reply.getRefusal()), clock.monotonicNanos())) {
                wasMisjudged = true;
            }
            call.answered(reply);
        } catch (MalformedException e) {
            if (!reply.hasAssigned() || pending.take(call)) {
                call.malformed(e.getMessage());
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        breakOff("the stream to the storage at " + peer + " broke: "
                + StorageStatus.describe(Status.fromThrowable(failure)));
    }

    @Override
    public void onCompleted() {
        breakOff("the storage at " + peer + " ended the stream");
    }

    /** Counts each piece of a large message as a sign of life, because the echoes of probes are behind it. */
    private final class Arrivals extends ClientStreamTracer.Factory implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withStreamTracerFactory(this));
        }

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void inboundWireSize(long bytes) {
                    heard(false);
                }
            };
        }
    }
}
