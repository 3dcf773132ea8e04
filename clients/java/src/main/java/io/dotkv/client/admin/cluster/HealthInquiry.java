package io.dotkv.client.admin.cluster;

import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.ClusterSurvey.Found;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.Health;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.cluster.v1.Phase;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.MemberVotes;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.proto.replication.v1.GetRegionLagRequest;
import io.dotkv.proto.replication.v1.GetRegionLagResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.storage.v1.DescribeResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Takes the facts from which one endpoint has judged the health, and adds what the client has seen itself. The node's
 * facts can be a second old, and a script that restarts nodes must not act on those alone. A node without {@code
 * GetHealth} gives only its view of the members and its links.
 *
 * @param view the cluster as that endpoint sees it
 * @param told its answer to {@code GetHealth}; empty if there is none
 * @param links the links between regions as it sees them
 */
record HealthInquiry(GetClusterResponse view, GetHealthResponse told, GetRegionLagResponse links) {
    private static final Call<GetHealthRequest, GetHealthResponse> HEALTH = Call.read(
            NodeServiceGrpc.getGetHealthMethod(),
            GetHealthRequest.newBuilder().setWithMembers(true).build());
    private static final Call<GetRegionLagRequest, GetRegionLagResponse> LINKS =
            Call.read(ReplicationServiceGrpc.getGetRegionLagMethod(), GetRegionLagRequest.getDefaultInstance());
    private static final Comparator<ClusterSurvey.View> BY_REACH =
            Comparator.comparingLong(each -> reach(each.cluster()));

    static CompletableFuture<HealthInquiry> of(ClusterSurvey survey) {
        return at(survey, choose(survey.views()));
    }

    /**
     * Asks a member instead if it reaches more members than the endpoint does. So a client that knows only a node that
     * is cut off still learns what the cluster can serve.
     *
     * @param survey one that has looked at the members
     */
    CompletableFuture<HealthInquiry> orOfBetterMember(ClusterSurvey survey) {
        return survey.members().stream()
                .flatMap(member -> member.own().stream()
                        .filter(own -> own.getPhase() == Phase.FORMED && reach(own) > reach(view))
                        .map(own -> new ClusterSurvey.View(Endpoint.parse(member.at()), own)))
                .max(BY_REACH)
                .filter(better -> view.getPhase() == Phase.FORMED)
                .map(better -> at(survey, better))
                .orElseGet(() -> CompletableFuture.completedFuture(this));
    }

    private static CompletableFuture<HealthInquiry> at(ClusterSurvey survey, ClusterSurvey.View chosen) {
        GetClusterResponse view = chosen.cluster();
        Caller node = survey.at(chosen);
        GetRegionLagResponse noLinks = GetRegionLagResponse.getDefaultInstance();
        return orElse(node.call(HEALTH), GetHealthResponse.getDefaultInstance())
                .thenCombine(
                        view.getRegionsCount() == 0
                                ? CompletableFuture.completedFuture(noLinks)
                                : orElse(node.call(LINKS), noLinks),
                        (told, links) -> new HealthInquiry(view, told, links));
    }

    /**
     * With regions, the first endpoint that is in a cluster. Without, the first of those that reach the most members,
     * because a client fails over from a node that is cut off.
     */
    private static ClusterSurvey.View choose(List<ClusterSurvey.View> views) {
        return views.stream()
                .filter(each -> each.cluster().getPhase() == Phase.FORMED)
                .max(BY_REACH)
                .orElse(views.get(0));
    }

    /** How many members a node reaches. With regions it is 0, because each region has a verdict of its own. */
    private static long reach(GetClusterResponse view) {
        return view.getRegionsCount() > 0
                ? 0
                : view.getMembersList().stream().filter(HealthInquiry::isLive).count();
    }

    private static boolean isLive(Member member) {
        return member.getHealth() != Health.DEAD && member.getHealth() != Health.LEFT;
    }

    private static <R> CompletableFuture<R> orElse(CompletableFuture<R> call, R unanswered) {
        return call.exceptionally(thrown -> {
            if (Stages.causeOf(thrown) instanceof DotKvException) {
                return unanswered;
            }
            throw new CompletionException(Stages.causeOf(thrown));
        });
    }

    /** @param seen what the client has found of the members */
    HealthVerdict verdict(List<Found> seen, Set<String> seemUp, PartitionLayout layout, Set<String> departed) {
        if (view.getPhase() != Phase.FORMED) {
            return HealthVerdict.forming(view.getAnsweredBy(), view.getMembersCount(), view.getExpect());
        }
        Set<String> up = new HashSet<>(seemUp);
        Map<String, ReplicaVotes> votes = new HashMap<>();
        for (MemberVotes member : told.getMembersList()) {
            if (!member.getUp()) {
                up.remove(member.getNode());
            } else if (member.hasPartitions()) {
                up.add(member.getNode());
                votes.put(member.getNode(), decode(member));
            }
        }
        for (Found member : seen) {
            if (member.storage().isPresent() && seemUp.contains(member.node())) {
                up.add(member.node());
                votes.put(member.node(), decode(member.storage().get()));
            } else if (member.nobodyListens()) {
                up.remove(member.node());
            }
        }
        // A member that answers the client is of no use to a node that does not reach it.
        view.getMembersList().stream().filter(each -> !isLive(each)).forEach(each -> up.remove(each.getNode()));
        return HealthVerdict.of(new HealthFacts(
                regions(), layout.partitions(), view.getWantedReplicas(), up, votes, departed, cutOff()));
    }

    /** The view leaves out nodes that have departed or have been dead for long. */
    private RegionInfo regions() {
        RegionInfo seen = RegionInfo.decode(view);
        SortedMap<String, String> members = new TreeMap<>(seen.members());
        told.getMembersList().forEach(member -> members.putIfAbsent(member.getNode(), member.getRegion()));
        return new RegionInfo(seen.answeredBy(), seen.replicas(), members);
    }

    private Set<String> cutOff() {
        String here = RegionInfo.decode(view).regionOf(view.getAnsweredBy());
        return links.getLinksList().stream()
                .filter(link -> !link.getUp() && link.getFromRegion().equals(here))
                .map(link -> link.getToRegion())
                .collect(Collectors.toSet());
    }

    private static ReplicaVotes decode(MemberVotes member) {
        return new ReplicaVotes(
                member.getPartitions(),
                member.getPartitionsNotVoting(),
                Set.copyOf(member.getWithoutVoteList()),
                Set.copyOf(member.getWithoutLocalVoteList()),
                member.getHasUnreadableFiles());
    }

    private static ReplicaVotes decode(DescribeResponse storage) {
        return new ReplicaVotes(
                storage.getPartitions(),
                storage.getPartitionsNotVoting(),
                Set.copyOf(storage.getWithoutVoteList()),
                Set.copyOf(storage.getWithoutLocalVoteList()),
                storage.getHealth().getIsRebuiltAtStart());
    }
}
