package io.dotkv.bus;

import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.ports.Subscription;
import io.dotkv.proto.bus.v1.Space;
import io.grpc.BindableService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publish and subscribe across the cluster.
 *
 * <p>Without faults, a listener gets every message that is published at any node after its subscription has {@linkplain
 * #settled settled}, and those of one publisher in their order. With faults it gets a message at most once.
 *
 * <p>With regions, that promise holds within a region. Nobody waits for the {@link FarMembers}: they learn of a
 * subscription a little later, and lose the messages that they do not take in time.
 *
 * <p>Any thread.
 */
public final class Bus implements AutoCloseable {

    public static final int MAX_PAYLOAD_BYTES = 8 << 20;

    private final Clock clock;
    private final Demand demand = new Demand();
    private final LocalListeners local;
    private final EventSetting setting;
    private final BusLinks links;
    private final BusBookmarks bookmarks;
    private final BusGrpcService service;
    private final ByteBudget unsent;
    private volatile boolean isClosed;

    /**
     * What became of a message.
     *
     * @param receivers how many listeners it was sent to, in the whole cluster
     * @param room ends when the publisher may send the next one
     */
    public record Published(int receivers, CompletableFuture<?> room) {}

    /**
     * @param bytes the memory of the bus: a quarter for own subscriptions, half for those of other nodes, and a quarter
     *     for messages that wait. Messages that wait for other regions take up to an eighth more
     * @param eventLetters the classes of keyspace notifications until a client sets others
     */
    public Bus(BusPorts ports, HeapPool heap, long bytes, String eventLetters) {
        clock = ports.clock();
        local = new LocalListeners(heap.budget(bytes / 4), demand);
        setting = new EventSetting(eventLetters);
        links = new BusLinks(ports, local, setting);
        unsent = heap.budget(bytes / 4);
        bookmarks = new BusBookmarks(ports, links);
        BusSession.Rooms rooms = new BusSession.Rooms(heap.budget(bytes / 2), unsent, heap.budget(bytes / 8));
        service = new BusGrpcService(ports, rooms, bookmarks, demand, heard -> {
            // Each node that has it tells those that start later.
            if (setting.merge(heard.getEventClasses())) {
                links.tell();
            }
            heard.getInterestsList().stream().map(BusSession::topicOf).forEach(topic -> {
                tellWait(topic);
                local.othersChanged(topic);
            });
        });
    }

    private void tellWait(Topic topic) {
        if (topic.isKey() && local.takeUntoldWait(topic)) {
            links.tell(topic);
        }
    }

    public BindableService service() {
        return service;
    }

    public PeerBookmarks bookmarks() {
        return bookmarks;
    }

    /** Takes note of the members of a cluster without regions. */
    public void follow(List<Member> members) {
        follow(members, FarMembers.NONE);
    }

    /** Takes note of the members, each time they change. */
    public void follow(List<Member> members, FarMembers far) {
        if (!isClosed) {
            links.follow(members, far);
            service.follow(far);
            service.endSessionsOfDead(members);
        }
    }

    /** Null if this node has no room for another subscription, or the name is too long. */
    public @Nullable Listening subscribe(Topic topic, BusListener listener) {
        LocalListeners.Entry entry = topic.name().length() > Topic.MAX_NAME_BYTES ? null : local.add(topic, listener);
        if (entry == null) {
            return null;
        }
        links.tell(topic);
        return new Listening(entry);
    }

    /**
     * Ends when the other nodes of the region know of all changes so far, but for those that do not answer within
     * seconds.
     */
    public CompletionStage<Void> settled() {
        return links.settled();
    }

    /** Sends a message. Null if too many wait already: then nobody gets it. */
    public @Nullable Published publish(Topic topic, Bytes payload) {
        return isOverloaded() ? null : publishAccepted(topic, payload);
    }

    /** Sends a message that was accepted while there was room, even if there is none now. */
    public Published publishAccepted(Topic topic, Bytes payload) {
        int receivers = local.deliver(topic, payload);
        CompletableFuture<?> room = CompletableFuture.completedFuture(null);
        for (BusSession session : service.sessions()) {
            int there = session.offer(topic, payload);
            receivers += there;
            room = there == 0 ? room : CompletableFuture.allOf(room, session.room());
        }
        return new Published(receivers, room);
    }

    /** Ends when few messages wait for each other node of the region. */
    public CompletableFuture<?> room() {
        return CompletableFuture.allOf(
                service.sessions().stream().map(BusSession::room).toArray(CompletableFuture[]::new));
    }

    /** As {@link #settled}, and gives whether every live member has answered whose invalidations are needed. */
    public CompletionStage<Boolean> acknowledged() {
        return links.acknowledged();
    }

    /** Whether anybody in the cluster listens in the space of this topic. It costs one read of a counter. */
    public boolean isWanted(Topic topic) {
        return demand.exists(topic.space());
    }

    /**
     * Sends a message of a publisher that cannot wait. The listeners of a node that is too far behind get an empty
     * payload in place of the messages that they miss.
     */
    public void stream(Topic topic, Bytes payload) {
        var _ = local.deliver(topic, payload);
        for (BusSession session : service.sessions()) {
            session.stream(topic, payload);
        }
    }

    /** By the name of each node of the region that listens here, its {@linkplain Topic#redisAddress address}. */
    public Map<String, Optional<Bytes>> redisAddresses() {
        return service.nearNamesIn(Space.REDIS_ADDRESS);
    }

    /** By the name of each node of the region that listens here, its {@linkplain Topic#shardOffer offer}. */
    public Map<String, Optional<Bytes>> shardOffers() {
        return service.nearNamesIn(Space.SHARD_OFFER);
    }

    /** The {@linkplain Topic#masterName names of the master} that the other nodes of the region know. */
    public List<Bytes> masterNames() {
        return service.nearSessions()
                .flatMap(session -> session.namesIn(Space.MASTER_NAME))
                .distinct()
                .toList();
    }

    /** Whether a message would be refused at present. */
    public boolean isOverloaded() {
        return unsent.isExceeded();
    }

    /** How many would get a message on this topic, in the whole cluster. */
    public int receivers(Topic topic) {
        int receivers = local.receivers(topic);
        for (BusSession session : service.sessions()) {
            receivers += session.receivers(topic);
        }
        return receivers;
    }

    /** Sends a message without a payload to the other nodes only, if there is room. */
    public void signal(Topic topic) {
        for (BusSession session : service.sessions()) {
            var _ = unsent.isExceeded() ? 0 : session.offer(topic, Bytes.EMPTY);
        }
    }

    /** How many listen to exactly this topic, in the whole cluster. */
    public long count(Topic topic) {
        return local.count(topic)
                + service.sessions().stream()
                        .mapToLong(session -> session.count(topic))
                        .sum();
    }

    /** The names in a space that somebody listens to, in the whole cluster. */
    public Stream<Bytes> names(Space space) {
        return Stream.concat(local.topics(), service.sessions().stream().flatMap(BusSession::topics))
                .filter(topic -> topic.space() == space)
                .map(Topic::name)
                .distinct();
    }

    /** As {@link #count}, on this node. */
    public long countHere(Topic topic) {
        return local.count(topic);
    }

    /** As {@link #names}, on this node. */
    public Stream<Bytes> namesHere(Space space) {
        return local.topics().filter(topic -> topic.space() == space).map(Topic::name);
    }

    /** How many topics of a space have listeners on this node. It costs one read of a counter. */
    public int topicsHere(Space space) {
        return local.topicsIn(space);
    }

    /** The classes of keyspace notifications. */
    public String eventLetters() {
        return setting.value().getLetters();
    }

    /** Sets them for the whole cluster. */
    public CompletionStage<Void> setEventLetters(String letters) {
        setting.set(letters, clock.wallMillis());
        links.tell();
        return settled();
    }

    /** Ends the links. */
    @Override
    public void close() {
        isClosed = true;
        links.follow(List.of(), FarMembers.NONE);
    }

    /** A subscription. A delivery that has begun may still end after its close. */
    public final class Listening implements Subscription {
        private final LocalListeners.Entry entry;

        private Listening(LocalListeners.Entry entry) {
            this.entry = entry;
        }

        /** Takes the interest back. Messages still arrive, and when the bus has settled all that were counted have. */
        public void withdraw() {
            if (local.withdraw(entry)) {
                links.tell(entry.topic);
            }
        }

        /**
         * Tells the other nodes since when the first client here waits. They learn of a change only once a client of
         * theirs waits for the key too, so the jobs of workers at one node cost no messages.
         */
        public void waitsSince(long sinceNanos) {
            if (local.waitsSince(entry, sinceNanos)
                    || service.nearSessions().anyMatch(session -> session.count(entry.topic) > 0)) {
                tellWait(entry.topic);
            }
        }

        /** How many other nodes of the region have a client that has waited longer, as far as they have told. */
        public int nodesBefore(long sinceNanos) {
            return (int) service.nearSessions()
                    .filter(session -> session.waitsBefore(entry.topic, sinceNanos))
                    .count();
        }

        @Override
        public void close() {
            withdraw();
            local.remove(entry);
        }
    }
}
