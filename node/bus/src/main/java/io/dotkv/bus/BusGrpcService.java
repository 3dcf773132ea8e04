package io.dotkv.bus;

import com.google.common.util.concurrent.RateLimiter;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.Bytes;
import io.dotkv.proto.bus.v1.BusServiceGrpc;
import io.dotkv.proto.bus.v1.FindBookmarkRequest;
import io.dotkv.proto.bus.v1.FindBookmarkResponse;
import io.dotkv.proto.bus.v1.ListenRequest;
import io.dotkv.proto.bus.v1.ListenResponse;
import io.dotkv.proto.bus.v1.Space;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one session for each node that listens here. Any thread. */
final class BusGrpcService extends BusServiceGrpc.BusServiceImplBase {

    private static final Logger LOG = LoggerFactory.getLogger(BusGrpcService.class);
    private static final int MAX_LETTERS = 64;

    private final BusPorts ports;
    private final BusSession.Rooms rooms;
    private final Consumer<ListenRequest> onRequest;
    private final BusBookmarks bookmarks;
    private final Demand demand;
    private final Map<String, BusSession> sessions = new ConcurrentHashMap<>();
    private final RateLimiter oncePerMinute = RateLimiter.create(1.0 / 60);
    private volatile FarMembers far = FarMembers.NONE;

    /** @param onRequest is told of each request, when its session has the interests */
    BusGrpcService(
            BusPorts ports,
            BusSession.Rooms rooms,
            BusBookmarks bookmarks,
            Demand demand,
            Consumer<ListenRequest> onRequest) {
        this.demand = demand;
        this.ports = ports;
        this.rooms = rooms;
        this.bookmarks = bookmarks;
        this.onRequest = onRequest;
    }

    Collection<BusSession> sessions() {
        return sessions.values();
    }

    /** The sessions of the nodes of the own region. */
    Stream<BusSession> nearSessions() {
        return sessions.values().stream().filter(session -> !session.isFar());
    }

    /** For each node of the own region that has a session, one of the names in a space that it listens to. */
    Map<String, Optional<Bytes>> nearNamesIn(Space space) {
        Map<String, Optional<Bytes>> names = new HashMap<>();
        sessions.forEach((sender, session) -> {
            if (!session.isFar()) {
                names.put(sender, session.namesIn(space).findAny());
            }
        });
        return names;
    }

    void follow(FarMembers newest) {
        far = newest;
        sessions.forEach(this::endIfMoved);
    }

    /** A session is near or far for all its life. The caller opens another one. */
    private void endIfMoved(String sender, BusSession session) {
        if (session.isFar() != far.reachOf(sender).isFar()) {
            session.end(Status.ABORTED.withDescription("the regions have changed"));
            sessions.remove(sender, session);
        }
    }

    /** The connection of a member that has died can stay open for long, and its listeners would still be counted. */
    void endSessionsOfDead(List<Member> members) {
        for (Member member : members) {
            BusSession session =
                    member.isLive() ? null : sessions.get(member.node().name());
            if (session != null) {
                session.end(Status.UNAVAILABLE.withDescription("the caller is believed to be " + member.health()));
                sessions.remove(member.node().name(), session);
            }
        }
    }

    @Override
    public StreamObserver<ListenRequest> listen(StreamObserver<ListenResponse> responses) {
        ServerCallStreamObserver<ListenResponse> out = (ServerCallStreamObserver<ListenResponse>) responses;
        Requests requests = new Requests(out);
        out.setOnReadyHandler(requests::drain);
        out.setOnCancelHandler(() -> requests.end(Status.CANCELLED));
        return requests;
    }

    @Override
    public void findBookmark(FindBookmarkRequest request, StreamObserver<FindBookmarkResponse> response) {
        response.onNext(bookmarks.answer(request));
        response.onCompleted();
    }

    /** Those of one stream. */
    private final class Requests implements StreamObserver<ListenRequest> {

        private final ServerCallStreamObserver<ListenResponse> out;

        /** Null until the first request, which names the sender. */
        private @Nullable BusSession session;

        private String sender = "";
        private boolean isEnded;

        Requests(ServerCallStreamObserver<ListenResponse> out) {
            this.out = out;
        }

        void drain() {
            if (session != null) {
                session.drain();
            }
        }

        private BusSession open(String name) {
            BusSession opened = new BusSession(
                    out, ports.scheduler(), rooms, far.reachOf(name).isFar(), demand);
            sender = name;
            session = opened;
            BusSession earlier = sessions.put(name, opened);
            if (earlier != null) {
                earlier.end(Status.ABORTED.withDescription("the caller has opened another stream"));
            }
            // The regions may have changed before the session was in the map.
            endIfMoved(name, opened);
            return opened;
        }

        @Override
        public void onNext(ListenRequest request) {
            if (isEnded) {
                return;
            } else if (!isValid(request)) {
                end(Status.INVALID_ARGUMENT.withDescription("the sender is missing, or a name is too long"));
                return;
            }
            BusSession own = session != null ? session : open(request.getSender());
            boolean hasRoom =
                    own.update(request.getInterestsList(), ports.clock().monotonicNanos());
            onRequest.accept(request);
            if (hasRoom) {
                own.acknowledge();
                return;
            }
            if (oncePerMinute.tryAcquire()) {
                LOG.warn(
                        "The subscriptions of node {} get no messages from here: there is no room for them. "
                                + "Give this node more memory with --memory-mib",
                        sender);
            }
            end(Status.RESOURCE_EXHAUSTED.withDescription("no room for the interests"));
        }

        private static boolean isValid(ListenRequest request) {
            return !request.getSender().isEmpty()
                    && request.getSender().length() <= Topic.MAX_NAME_BYTES
                    && request.getEventClasses().getLetters().length() <= MAX_LETTERS
                    && request.getInterestsList().stream()
                            .allMatch(interest -> interest.getName().size() <= Topic.MAX_NAME_BYTES);
        }

        @Override
        public void onError(Throwable failure) {
            end(Status.CANCELLED);
        }

        @Override
        public void onCompleted() {
            end(Status.CANCELLED.withDescription("the caller has ended its requests"));
        }

        void end(Status why) {
            if (session != null) {
                session.end(why);
                sessions.remove(sender, session);
            } else if (!isEnded) {
                out.onError(why.asException());
            }
            isEnded = true;
        }
    }
}
