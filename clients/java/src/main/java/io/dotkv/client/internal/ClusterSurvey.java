package io.dotkv.client.internal;

import io.dotkv.client.call.Endpoint;
import io.dotkv.kernel.NodeIdentity;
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
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks every endpoint and every member at once for its view of the cluster and the description of its storage.
 *
 * <p>A member is asked where an endpoint reached it, because the address it goes by among its peers (the name of a
 * container, say) may mean nothing here; only members that no endpoint reached are looked for at that address.
 */
public final class ClusterSurvey {
    /** A view and where it was got. */
    private record Answer(Endpoint at, GetClusterResponse view) {}

    private final Client client;
    private final List<Answer> answers = new ArrayList<>();
    private final Map<String, Member> members = new TreeMap<>();
    private List<NodeReport> reports = List.of();
    private volatile @Nullable CallFailed denied;

    public ClusterSurvey(Client client) {
        this.client = client;
    }

    /** A survey that has asked the endpoints and looked at the members. */
    public static ClusterSurvey of(Client client) throws CallFailed {
        ClusterSurvey survey = new ClusterSurvey(client);
        survey.askEndpoints();
        survey.lookAtMembers();
        return survey;
    }

    /** Calls a layer of each member that has answered before, all at once; the answers that came, by name. */
    public <Q, R> SortedMap<String, R> askMembers(
            Function<Addresses, String> layer, MethodDescriptor<Q, R> method, Q request) {
        List<Callable<Map.Entry<String, R>>> questions = new ArrayList<>();
        for (NodeReport report : reports) {
            Addresses addresses =
                    Objects.requireNonNull(members.get(report.node())).getAddresses();
            String address =
                    layer.apply(addresses).equals(addresses.getCluster()) ? report.at() : layer.apply(addresses);
            if (report.own().isPresent() && !address.isEmpty()) {
                questions.add(() -> Map.entry(report.node(), client.readAt(Endpoint.parse(address), method, request)));
            }
        }
        SortedMap<String, R> byNode = new TreeMap<>();
        all(questions).stream()
                .filter(future -> future.state() == Future.State.SUCCESS)
                .map(Future::resultNow)
                .forEach(answer -> byNode.put(answer.getKey(), answer.getValue()));
        return byNode;
    }

    /** Asks the endpoints how they see the cluster; fails when none answers. */
    public void askEndpoints() throws CallFailed {
        List<Callable<Answer>> questions = new ArrayList<>();
        client.endpoints().forEach(endpoint -> questions.add(() -> view(endpoint)));
        CallFailed last = null;
        for (Future<Answer> future : all(questions)) {
            try {
                answers.add(future.get());
            } catch (ExecutionException | InterruptedException failed) {
                last = failed.getCause() instanceof CallFailed failure ? failure : last;
            }
        }
        if (answers.isEmpty() && last != null) {
            throw last;
        }
    }

    /** The views got so far. */
    public Collection<GetClusterResponse> views() {
        return answers.stream().map(Answer::view).toList();
    }

    /** The endpoints that have answered from a formed cluster, by its id. */
    public SortedMap<String, List<Endpoint>> endpointsByCluster() {
        return answers.stream()
                .filter(answer -> answer.view.getPhase() == Phase.FORMED)
                .collect(Collectors.groupingBy(
                        answer -> answer.view.getClusterId(),
                        TreeMap::new,
                        Collectors.mapping(Answer::at, Collectors.toList())));
    }

    /** Where a node that is in a cluster was reached. */
    public Endpoint reachedInACluster() {
        return answers.stream()
                .filter(answer -> answer.view.getPhase() == Phase.FORMED)
                .findFirst()
                .orElseThrow()
                .at;
    }

    /** Looks at every member that any view names, in order of name. Fails if the caller lacks the role. */
    public List<NodeReport> lookAtMembers() throws CallFailed {
        views().forEach(view -> view.getMembersList().forEach(member -> members.putIfAbsent(member.getNode(), member)));
        List<Callable<NodeReport>> questions = new ArrayList<>();
        members.values().forEach(member -> questions.add(() -> look(member)));
        reports = all(questions).stream().map(Future::resultNow).toList();
        CallFailed refusal = denied;
        if (refusal != null) {
            throw refusal;
        }
        return reports;
    }

    private NodeReport look(Member member) {
        Answer reached = answers.stream()
                .filter(answer -> isOf(member, answer.view))
                .findFirst()
                .orElse(null);
        boolean onePort =
                member.getAddresses().getStorage().equals(member.getAddresses().getCluster());
        if (reached != null) {
            String storage =
                    onePort ? reached.at.toString() : member.getAddresses().getStorage();
            return report(member, reached.at.toString(), Optional.of(reached.view), describe(storage), false);
        }
        String address = member.getAddresses().getCluster();
        Optional<DescribeResponse> storage =
                onePort ? Optional.empty() : describe(member.getAddresses().getStorage());
        try {
            GetClusterResponse view = member.getHealth() == Health.ALIVE
                    ? view(Endpoint.parse(address)).view
                    : client.readBrieflyAt(
                            Endpoint.parse(address),
                            ClusterServiceGrpc.getGetClusterMethod(),
                            GetClusterRequest.getDefaultInstance());
            storage = onePort && isOf(member, view) ? describe(address) : storage;
            return report(member, address, Optional.of(view), storage, false);
        } catch (CallFailed failure) {
            return report(member, address, Optional.empty(), storage, failure.nobodyListens());
        } catch (IllegalArgumentException noAddress) {
            return report(member, address, Optional.empty(), storage, false);
        }
    }

    /** What another node has answered at an address of the member is not taken for the member's. */
    private NodeReport report(
            Member member,
            String at,
            Optional<GetClusterResponse> view,
            Optional<DescribeResponse> storage,
            boolean nobodyListens) {
        Optional<AddressMismatch> otherNode = view.flatMap(
                found -> mismatch(member, at, new NodeIdentity(found.getClusterId(), found.getAnsweredBy())));
        Optional<AddressMismatch> otherStorage = storage.flatMap(found -> mismatch(
                member, member.getAddresses().getStorage(), new NodeIdentity(found.getClusterId(), found.getNode())));
        return new NodeReport(
                member.getNode(),
                at,
                view.filter(_ -> otherNode.isEmpty()),
                storage.filter(_ -> otherStorage.isEmpty()),
                nobodyListens,
                otherNode.or(() -> otherStorage));
    }

    private boolean isOf(Member member, GetClusterResponse view) {
        return !identityOf(member).contradicts(new NodeIdentity(view.getClusterId(), view.getAnsweredBy()));
    }

    private Optional<AddressMismatch> mismatch(Member member, String address, NodeIdentity found) {
        return Optional.of(AddressMismatch.newBuilder()
                        .setAddress(address)
                        .setNode(member.getNode())
                        .setFoundNode(found.node())
                        .setFoundClusterId(found.clusterId())
                        .build())
                .filter(_ -> found.contradicts(identityOf(member)));
    }

    private NodeIdentity identityOf(Member member) {
        String clusterId = answers.stream()
                .map(answer -> answer.view.getClusterId())
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
        return new NodeIdentity(clusterId, member.getNode());
    }

    private Answer view(Endpoint endpoint) throws CallFailed {
        return new Answer(
                endpoint,
                client.readAt(
                        endpoint, ClusterServiceGrpc.getGetClusterMethod(), GetClusterRequest.getDefaultInstance()));
    }

    private Optional<DescribeResponse> describe(String address) {
        try {
            return Optional.of(client.readAt(
                    Endpoint.parse(address),
                    StorageServiceGrpc.getDescribeMethod(),
                    DescribeRequest.getDefaultInstance()));
        } catch (CallFailed | IllegalArgumentException unanswered) {
            if (unanswered instanceof CallFailed failure && failure.code() == Status.Code.PERMISSION_DENIED) {
                denied = failure;
            }
            return Optional.empty();
        }
    }

    private static <T> List<Future<T>> all(List<Callable<T>> questions) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAll(questions);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking the nodes", interrupted);
        }
    }
}
