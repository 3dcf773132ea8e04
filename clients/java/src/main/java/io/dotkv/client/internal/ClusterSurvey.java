package io.dotkv.client.internal;

import com.google.common.collect.Iterables;
import com.google.common.collect.Streams;
import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.Retry;
import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.ClusterServiceGrpc;
import io.dotkv.proto.cluster.v1.GetClusterRequest;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.storage.v1.DescribeRequest;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Asks every endpoint and every member at once for its view of the cluster and the description of its storage. Each is
 * asked once: that a node does not answer is a result. Immutable.
 *
 * <p>A member is asked where an endpoint reached it, because the address it goes by among its peers (the name of a
 * container, say) may mean nothing here; only members that no endpoint reached are looked for at that address.
 */
public final class ClusterSurvey {
    /** For a node that is believed to be down. */
    private static final Duration BRIEF = Duration.ofSeconds(1);

    private static final Call<GetClusterRequest, GetClusterResponse> VIEW =
            Call.read(ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance());
    private static final Call<DescribeRequest, DescribeResponse> DESCRIBE =
            Call.read(StorageServiceGrpc.getDescribeMethod(), DescribeRequest.getDefaultInstance());

    private final Caller caller;
    private final List<View> views;
    private final List<Found> members;

    /** A view, and where it was got. */
    public record View(Endpoint at, GetClusterResponse cluster) {}

    /**
     * What was found of one member.
     *
     * @param at where it answered, or was looked for
     * @param own the cluster as it sees it
     * @param nobodyListens whether its machine said that nothing listens at its address
     * @param instead another node that answered where this one, or its storage, was looked for
     */
    public record Found(
            Member member,
            String at,
            Optional<GetClusterResponse> own,
            Optional<DescribeResponse> storage,
            boolean nobodyListens,
            Optional<AddressMismatch> instead) {
        public String node() {
            return member.getNode();
        }
    }

    /** Neither part is there if the address is none. */
    private record Reply<R>(Optional<R> answer, Optional<DotKvException> failure) {
        static <R> CompletableFuture<Reply<R>> none() {
            return CompletableFuture.completedFuture(new Reply<>(Optional.empty(), Optional.empty()));
        }
    }

    private ClusterSurvey(Caller caller, List<View> views, List<Found> members) {
        this.caller = caller;
        this.views = views;
        this.members = members;
    }

    /** A survey that has asked the endpoints and looked at the members. */
    public static CompletableFuture<ClusterSurvey> of(Caller caller) {
        return Stages.then(ofEndpoints(caller), ClusterSurvey::withMembers);
    }

    /** Asks the endpoints how they see the cluster; fails if none answers. */
    public static CompletableFuture<ClusterSurvey> ofEndpoints(Caller given) {
        // A client that fails over does not wait its whole timeout for one node that hangs.
        Caller caller = (given.retry() == Retry.FAIL_OVER
                        ? given.withTimeout(given.timeout().dividedBy(4))
                        : given)
                .withRetry(Retry.EACH_NODE_ONCE);
        List<Endpoint> endpoints = caller.endpoints();
        return all(endpoints.stream().map(endpoint -> ask(caller, endpoint, VIEW)))
                .thenApply(replies -> {
                    List<View> views = new ArrayList<>();
                    Streams.forEachPair(
                            endpoints.stream(),
                            replies.stream(),
                            (at, reply) -> reply.answer.ifPresent(cluster -> views.add(new View(at, cluster))));
                    if (views.isEmpty()) {
                        throw Iterables.getLast(replies).failure.orElseThrow();
                    }
                    return new ClusterSurvey(caller, List.copyOf(views), List.of());
                });
    }

    /** Looks at every member that any view names. Fails if the caller lacks the role. */
    public CompletableFuture<ClusterSurvey> withMembers() {
        SortedMap<String, Member> named = new TreeMap<>();
        views.forEach(view -> view.cluster.getMembersList().forEach(each -> named.putIfAbsent(each.getNode(), each)));
        return all(named.values().stream().map(this::look)).thenApply(found -> new ClusterSurvey(caller, views, found));
    }

    /** Of the endpoints that have answered: at least one. */
    public List<View> views() {
        return views;
    }

    /** In order of name. */
    public List<Found> members() {
        return members;
    }

    /** Calls a node that was reached in a cluster; empty while none has formed. */
    public Optional<Caller> inCluster() {
        return views.stream()
                .filter(view -> view.cluster.getPhase() == Phase.FORMED)
                .findFirst()
                .map(this::at);
    }

    /** Calls the endpoint that has given a view. */
    public Caller at(View view) {
        return caller.at(List.of(view.at));
    }

    /** Calls a layer of each member that has answered before, all at once; the answers that came, by name. */
    public <Q extends Message, R> CompletableFuture<SortedMap<String, R>> askMembers(
            Function<Addresses, String> layer, Call<Q, R> call) {
        SortedMap<String, CompletableFuture<Reply<R>>> replies = new TreeMap<>();
        for (Found found : members) {
            Addresses addresses = found.member.getAddresses();
            String address = layer.apply(addresses);
            if (found.own.isPresent()) {
                replies.put(
                        found.node(), ask(caller, address.equals(addresses.getCluster()) ? found.at : address, call));
            }
        }
        return all(replies.values().stream()).thenApply(done -> {
            SortedMap<String, R> answers = new TreeMap<>();
            replies.forEach((node, reply) -> reply.join().answer.ifPresent(answer -> answers.put(node, answer)));
            return answers;
        });
    }

    private CompletableFuture<Found> look(Member member) {
        Addresses at = member.getAddresses();
        boolean hasOnePort = at.getStorage().equals(at.getCluster());
        Optional<View> reached =
                views.stream().filter(view -> isOf(member, view.cluster)).findFirst();
        String address = reached.map(view -> view.at.toString()).orElse(at.getCluster());
        Caller asking = member.getHealth() == Health.ALIVE || caller.timeout().compareTo(BRIEF) < 0
                ? caller
                : caller.withTimeout(BRIEF);
        CompletableFuture<Reply<GetClusterResponse>> own = reached.isPresent()
                ? CompletableFuture.completedFuture(new Reply<>(reached.map(View::cluster), Optional.empty()))
                : ask(asking, address, VIEW);
        CompletableFuture<Reply<DescribeResponse>> storage = hasOnePort
                ? own.thenCompose(
                        reply -> reply.answer.filter(view -> isOf(member, view)).isPresent()
                                ? ask(caller, address, DESCRIBE)
                                : Reply.none())
                : ask(member.getRegion().isEmpty() ? caller : asking, at.getStorage(), DESCRIBE);
        return own.thenCombine(storage, (view, described) -> found(member, address, view, described));
    }

    /** What another node has answered at an address of the member is not taken for the member's. */
    private Found found(Member member, String at, Reply<GetClusterResponse> view, Reply<DescribeResponse> storage) {
        if (storage.failure.isPresent() && storage.failure.get().code() == ErrorCode.PERMISSION_DENIED) {
            throw storage.failure.get();
        }
        Optional<AddressMismatch> otherNode =
                view.answer.flatMap(found -> mismatch(member, at, found.getClusterId(), found.getAnsweredBy()));
        Optional<AddressMismatch> otherStorage = storage.answer.flatMap(
                found -> mismatch(member, member.getAddresses().getStorage(), found.getClusterId(), found.getNode()));
        return new Found(
                member,
                at,
                view.answer.filter(found -> otherNode.isEmpty()),
                storage.answer.filter(found -> otherStorage.isEmpty()),
                view.failure.filter(DotKvException::isConnectionRefused).isPresent(),
                otherNode.or(() -> otherStorage));
    }

    private boolean isOf(Member member, GetClusterResponse view) {
        return mismatch(member, "", view.getClusterId(), view.getAnsweredBy()).isEmpty();
    }

    /** Present if the one that was found is surely another. A node knows no cluster before one has formed. */
    private Optional<AddressMismatch> mismatch(Member member, String address, String foundCluster, String foundNode) {
        String clusterId = views.stream()
                .map(view -> view.cluster.getClusterId())
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
        return differ(clusterId, foundCluster) || differ(member.getNode(), foundNode)
                ? Optional.of(AddressMismatch.newBuilder()
                        .setAddress(address)
                        .setNode(member.getNode())
                        .setFoundNode(foundNode)
                        .setFoundClusterId(foundCluster)
                        .build())
                : Optional.empty();
    }

    private static boolean differ(String one, String other) {
        return !one.isEmpty() && !other.isEmpty() && !one.equals(other);
    }

    private static <R> CompletableFuture<Reply<R>> ask(Caller caller, String address, Call<?, R> call) {
        try {
            return ask(caller, Endpoint.parse(address), call);
        } catch (IllegalArgumentException noAddress) {
            return Reply.none();
        }
    }

    private static <R> CompletableFuture<Reply<R>> ask(Caller caller, Endpoint node, Call<?, R> call) {
        return caller.at(List.of(node)).call(call).handle((answer, thrown) -> {
            if (thrown == null) {
                return new Reply<>(Optional.of(answer), Optional.empty());
            }
            // A failure without an endpoint is the client's own, and says nothing of the node.
            if (Stages.causeOf(thrown) instanceof DotKvException failure
                    && failure.endpoint().isPresent()) {
                return new Reply<>(Optional.empty(), Optional.of(failure));
            }
            throw new CompletionException(Stages.causeOf(thrown));
        });
    }

    private static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> questions) {
        List<CompletableFuture<T>> asked = questions.toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }
}
