package io.dotkv.bus;

import com.google.protobuf.UnsafeByteOperations;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Scheduler;
import io.dotkv.proto.bus.v1.Interest;
import io.dotkv.proto.bus.v1.ListenResponse;
import io.dotkv.proto.bus.v1.Publication;
import io.dotkv.proto.bus.v1.Space;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Another node that listens here: its interests, and the messages that its stream has not taken yet. While many wait,
 * their publishers are held up. A node of another region holds nobody up, and loses messages instead. A node that
 * takes nothing for some seconds loses the stream.
 *
 * <p>Any thread.
 */
final class BusSession {

    private static final long RESPONSE_BYTES = 64 << 10;
    private static final long MUCH_BYTES = 256 << 10;

    private final ServerCallStreamObserver<ListenResponse> out;
    private final Scheduler scheduler;
    private final ByteBudget unsent;
    private final boolean isFar;
    private final TopicTable<Integer> interests = new TopicTable<>();

    /** For keys, since when the first client there waits, by the clock of this node. */
    private final Map<Topic, Long> sinceNanos = new ConcurrentHashMap<>();

    private final Deque<Publication> queue = new ArrayDeque<>();
    private final ByteBudget interestRoom;
    private final Demand demand;

    /** The spaces for which the mark of a gap waits in the queue. */
    private final Set<Space> gaps = EnumSet.noneOf(Space.class);

    private long queuedBytes;
    private long taken;

    /** The acknowledgement is due when so many messages were taken; negative if none is. */
    private long acknowledgeAt = -1;

    private boolean isWatched;
    private boolean isEnded;
    private CompletableFuture<Void> room = CompletableFuture.completedFuture(null);

    /**
     * The memory that the sessions share.
     *
     * @param unsent for messages that wait for nodes of the own region
     * @param unsentFar for those that wait for other regions, so that they never cause a refusal
     */
    record Rooms(ByteBudget interests, ByteBudget unsent, ByteBudget unsentFar) {}

    BusSession(
            ServerCallStreamObserver<ListenResponse> out,
            Scheduler scheduler,
            Rooms rooms,
            boolean isFar,
            Demand demand) {
        this.demand = demand;
        this.out = out;
        this.scheduler = scheduler;
        this.interestRoom = rooms.interests;
        this.unsent = isFar ? rooms.unsentFar : rooms.unsent;
        this.isFar = isFar;
    }

    boolean isFar() {
        return isFar;
    }

    Stream<Topic> topics() {
        return interests.topics();
    }

    int count(Topic topic) {
        return interests.of(topic.space()).getOrDefault(topic, 0);
    }

    /** Whether a client there has waited for a key since before this time. */
    boolean waitsBefore(Topic topic, long nanos) {
        Long since = sinceNanos.get(topic);
        return since != null && since - nanos < 0;
    }

    static Topic topicOf(Interest interest) {
        return new Topic(interest.getSpace(), Bytes.wrap(interest.getName().toByteArray()));
    }

    /** Takes over changes. False if there is no room for them. */
    synchronized boolean update(List<Interest> changes, long nowNanos) {
        for (Interest change : changes) {
            Topic topic = topicOf(change);
            if (isEnded || topic.space() == Space.UNRECOGNIZED || topic.space() == Space.SPACE_UNSPECIFIED) {
                continue;
            }
            Map<Topic, Integer> table = interests.of(topic.space());
            if (change.getListeners() <= 0) {
                hold(topic, table.remove(topic) == null ? 0 : -1);
            } else {
                hold(topic, table.put(topic, change.getListeners()) == null ? 1 : 0);
            }
            if (change.getListeners() > 0 && change.getWaitedMicros() > 0) {
                sinceNanos.put(topic, nowNanos - TimeUnit.MICROSECONDS.toNanos(change.getWaitedMicros()));
            } else {
                sinceNanos.remove(topic);
            }
        }
        return !interestRoom.isExceeded();
    }

    private void hold(Topic topic, int count) {
        interestRoom.add(count * topic.weightBytes());
        demand.change(topic.space(), count);
    }

    /** Answers the last request, behind the messages that wait. */
    void acknowledge() {
        synchronized (this) {
            acknowledgeAt = taken + queue.size();
        }
        drain();
    }

    /** Sends a message if the node wants it. Returns how many listeners it has there. */
    int offer(Topic topic, Bytes payload) {
        int receivers = receivers(topic);
        if (receivers == 0 || (isFar && isBehind()) || !enqueue(topic, payload)) {
            return 0;
        }
        drain();
        return receivers;
    }

    /** A node that keeps up loses nothing when another one has filled the memory. */
    private synchronized boolean isBehind() {
        return queuedBytes > MUCH_BYTES && unsent.isExceeded();
    }

    /**
     * See {@link Bus#stream}. Messages are dropped while the mark of a gap waits, since the mark arrives after them.
     */
    void stream(Topic topic, Bytes payload) {
        synchronized (this) {
            boolean isFull = queuedBytes > MUCH_BYTES && unsent.heldBytes() > unsent.maxBytes() / 2;
            if (gaps.contains(topic.space()) || !enqueue(topic, isFull ? Bytes.EMPTY : payload)) {
                return;
            }
            if (isFull) {
                gaps.add(topic.space());
            }
        }
        drain();
    }

    Stream<Bytes> namesIn(Space space) {
        return interests.of(space).keySet().stream()
                .filter(topic -> topic.space() == space)
                .map(Topic::name);
    }

    int receivers(Topic topic) {
        int receivers = 0;
        for (int listeners : interests.matching(topic)) {
            receivers += listeners;
        }
        return receivers;
    }

    private synchronized boolean enqueue(Topic topic, Bytes payload) {
        // No acknowledgement of the end of an interest may overtake a message that was counted for it.
        boolean isWanted =
                !isEnded && (count(topic) > 0 || !interests.matching(topic).isEmpty());
        if (isWanted) {
            Publication message = Publication.newBuilder()
                    .setSpace(topic.space())
                    .setName(UnsafeByteOperations.unsafeWrap(topic.name().array()))
                    .setPayload(UnsafeByteOperations.unsafeWrap(payload.array()))
                    .build();
            queue.add(message);
            queuedBytes += weightOf(message);
            unsent.add(weightOf(message));
        }
        return isWanted;
    }

    private static long weightOf(Publication message) {
        return 128L + message.getSerializedSize();
    }

    /** Ends when few messages wait. */
    synchronized CompletableFuture<Void> room() {
        if (!isFar && queuedBytes > MUCH_BYTES && room.isDone()) {
            room = new CompletableFuture<>();
        }
        return room;
    }

    /** Sends what waits, as far as the stream takes it. */
    void drain() {
        CompletableFuture<Void> made;
        synchronized (this) {
            while (!isEnded && (!queue.isEmpty() || acknowledgeAt >= 0) && out.isReady()) {
                out.onNext(nextResponse());
            }
            if (!queue.isEmpty() && !isWatched) {
                isWatched = true;
                long before = taken;
                var _ = scheduler.schedule(() -> endIfStalled(before), BusLink.PATIENCE_NANOS);
            }
            if (queuedBytes > MUCH_BYTES) {
                return;
            }
            made = room;
        }
        made.complete(null);
    }

    private ListenResponse nextResponse() {
        ListenResponse.Builder response = ListenResponse.newBuilder();
        long bytes = 0;
        while (!queue.isEmpty() && bytes < RESPONSE_BYTES) {
            bytes += weightOf(queue.getFirst());
            if (queue.getFirst().getPayload().isEmpty()) {
                gaps.remove(queue.getFirst().getSpace());
            }
            response.addPublications(queue.removeFirst());
            taken++;
        }
        queuedBytes -= bytes;
        unsent.release(bytes);
        if (acknowledgeAt >= 0 && taken >= acknowledgeAt) {
            acknowledgeAt = -1;
            response.setAcknowledged(true);
        }
        return response.build();
    }

    private void endIfStalled(long takenBefore) {
        boolean isStalled;
        synchronized (this) {
            isWatched = false;
            isStalled = taken == takenBefore && !out.isReady();
        }
        if (isStalled) {
            end(Status.RESOURCE_EXHAUSTED.withDescription("the messages of the bus were not read"));
        } else {
            drain();
        }
    }

    /** Drops all that it holds, and ends the stream. */
    void end(Status why) {
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            interests.topics().forEach(topic -> {
                interests.of(topic.space()).remove(topic);
                hold(topic, -1);
            });
            sinceNanos.clear();

            queue.clear();
            unsent.release(queuedBytes);
            queuedBytes = 0;
            out.onError(why.asException());
        }
        drain();
    }
}
