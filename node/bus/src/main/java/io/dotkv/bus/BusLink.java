package io.dotkv.bus;

import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.bus.v1.BusServiceGrpc;
import io.dotkv.proto.bus.v1.ListenRequest;
import io.dotkv.proto.bus.v1.ListenResponse;
import io.dotkv.proto.bus.v1.Publication;
import io.dotkv.wire.Backoff;
import io.dotkv.wire.ConnectBackoff;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC stream over which this node receives bus messages from one other member. This node sends requests that name
 * the topics it listens to. One request is under way at a time, and changes that come meanwhile go into the next
 * request. A broken stream is opened again, and all topics are sent again.
 *
 * <p>Runs on the scheduler's thread. Messages are delivered on the thread of the transport.
 */
final class BusLink {

    /** How long callers wait for a member's acknowledgement before they go on without it. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(BusLink.class);
    private static final long REQUEST_BYTES = 256 << 10;

    /**
     * While a member does not answer, the topics that have lost their listeners pile up unsent. Beyond this many bytes
     * of them, opening a new stream is cheaper than sending them.
     */
    private static final long ENDED_BYTES = 1 << 20;

    private final BusPorts ports;
    private final LocalListeners local;
    private final EventSetting setting;
    private final Set<Topic> changed = new LinkedHashSet<>();
    private final Supplier<Channel> channel;
    private final FarMembers.Reach reach;

    /**
     * The keys that blocked clients wait for, in the request that is under way to a far member. That member does not
     * report elements that are added to these keys before the request arrives. So when it acknowledges the request, the
     * local listeners are told that the keys may have new elements.
     */
    private final List<Topic> unsignalled = new ArrayList<>();

    private @Nullable Attempt attempt;
    private Scheduler.@Nullable Cancellable timer;
    private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(2));
    private long endedBytes;

    /** Whether the member has failed to answer since its last acknowledgement. If so, no caller waits for it. */
    private boolean isSilent;

    /** Completes when the member has the changes that are not in a request yet; null if there are none. */
    private @Nullable CompletableFuture<Void> unsent;

    /** Completes when the member has acknowledged the request under way; null if there is none. */
    private @Nullable CompletableFuture<Void> sent;

    BusLink(
            BusPorts ports,
            LocalListeners local,
            EventSetting setting,
            FarMembers.Reach reach,
            Supplier<Channel> channel) {
        this.reach = reach;
        this.ports = ports;
        this.local = local;
        this.setting = setting;
        this.channel = channel;
    }

    void open() {
        if (attempt == null) {
            stopTimer();
            Channel to = channel.get();
            ConnectBackoff.reset(to);
            Attempt next = new Attempt();
            attempt = next;
            Context.ROOT.run(() -> {
                var _ = BusServiceGrpc.newStub(to).listen(next);
            });
            tell(local.topics().toList());
        }
    }

    /** Sends the member the number of local listeners of these topics, and the setting for keyspace notifications. */
    void tell(Collection<Topic> topics) {
        if (attempt == null) {
            return;
        }
        for (Topic topic : topics) {
            changed.add(topic);
            endedBytes += isSilent && local.count(topic) == 0 ? topic.weightBytes() : 0;
        }
        unsent = unsent == null ? new CompletableFuture<>() : unsent;
        if (endedBytes > ENDED_BYTES) {
            broken(Status.DEADLINE_EXCEEDED);
        } else {
            send();
        }
    }

    /** Completes when the member has acknowledged all changes so far, or is found not to answer. */
    CompletableFuture<Void> settled() {
        CompletableFuture<Void> last = unsent != null ? unsent : sent;
        return last == null || isSilent ? CompletableFuture.completedFuture(null) : last;
    }

    private void send() {
        if (attempt == null || sent != null || unsent == null) {
            return;
        }
        ListenRequest.Builder request =
                ListenRequest.newBuilder().setSender(ports.self().name()).setEventClasses(setting.value());
        long bytes = 0;
        for (Iterator<Topic> each = changed.iterator(); each.hasNext() && bytes < REQUEST_BYTES; each.remove()) {
            Topic topic = each.next();
            request.addInterestsBuilder()
                    .setSpace(topic.space())
                    .setName(UnsafeByteOperations.unsafeWrap(topic.name().array()))
                    .setListeners(reach.invalidates() || !topic.equals(Topic.INVALIDATIONS) ? local.count(topic) : 0)
                    .setWaitedMicros(local.waitedMicros(topic, ports.clock().monotonicNanos()));
            bytes += 32 + topic.name().length();
            if (reach.isFar() && topic.isKey()) {
                unsignalled.add(topic);
            }
        }
        sent = changed.isEmpty() ? unsent : new CompletableFuture<>();
        unsent = changed.isEmpty() ? null : unsent;
        timer = ports.scheduler().schedule(this::stopWaiting, PATIENCE_NANOS);
        Objects.requireNonNull(attempt.requests).onNext(request.build());
    }

    private void acknowledged() {
        stopTimer();
        CompletableFuture<Void> known = sent;
        sent = null;
        if (isSilent && unsent != null && unsent.isDone()) {
            unsent = new CompletableFuture<>();
        }
        isSilent = false;
        endedBytes = 0;
        backoff.reset();
        unsignalled.forEach(local::changedAfar);
        unsignalled.clear();
        send();
        complete(known);
    }

    FarMembers.Reach reach() {
        return reach;
    }

    boolean isSilent() {
        return isSilent;
    }

    private void stopWaiting() {
        if (reach.invalidates()) {
            local.lost();
        }
        isSilent = true;
        complete(sent);
        complete(unsent);
    }

    private void broken(Status why) {
        LOG.debug("A stream of the bus has ended: {}", why);
        close();
        timer = ports.scheduler().schedule(this::open, backoff.nextNanos());
    }

    void close() {
        stopTimer();
        stopWaiting();
        if (attempt != null) {
            Objects.requireNonNull(attempt.requests).cancel("the listener has gone", null);
        }
        attempt = null;
        sent = null;
        unsent = null;
        endedBytes = 0;
        changed.clear();
        unsignalled.clear();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private static void complete(@Nullable CompletableFuture<Void> waited) {
        if (waited != null) {
            waited.complete(null);
        }
    }

    /** One gRPC stream, from its opening until it breaks. */
    private final class Attempt implements ClientResponseObserver<ListenRequest, ListenResponse> {

        private @Nullable ClientCallStreamObserver<ListenRequest> requests;

        @Override
        public void beforeStart(ClientCallStreamObserver<ListenRequest> started) {
            requests = started;
        }

        @Override
        public void onNext(ListenResponse response) {
            for (Publication each : response.getPublicationsList()) {
                Topic topic =
                        new Topic(each.getSpace(), Bytes.wrap(each.getName().toByteArray()));
                if (reach.isFar() && topic.isKey()) {
                    local.changedAfar(topic);
                } else {
                    var _ = local.deliver(topic, Bytes.wrap(each.getPayload().toByteArray()));
                }
            }
            if (response.getAcknowledged()) {
                ifCurrent(BusLink.this::acknowledged);
            }
        }

        @Override
        public void onError(Throwable failure) {
            ifCurrent(() -> broken(Status.fromThrowable(failure)));
        }

        @Override
        public void onCompleted() {
            ifCurrent(() -> broken(Status.OK));
        }

        private void ifCurrent(Runnable step) {
            ports.scheduler().execute(() -> {
                if (equals(attempt)) {
                    step.run();
                }
            });
        }
    }
}
