package io.dotkv.client.admin.cluster;

import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.ClusterSurvey.Found;
import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.storage.v1.DescribeResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws the conclusions from what the nodes have answered to a survey. Pure. */
final class SurveyFindings {
    private final List<ClusterInfo> views;
    private final List<DepartedNode> departed;
    private final Set<String> gone;
    private final List<Found> members;

    SurveyFindings(ClusterSurvey survey) {
        views = survey.views().stream()
                .map(view -> MemberMessages.decode(view.cluster()))
                .toList();
        departed = DepartedNode.in(views);
        gone = departed.stream().map(DepartedNode::node).collect(Collectors.toSet());
        members = survey.members().stream()
                .filter(each -> !gone.contains(each.node()))
                .toList();
    }

    List<NodeReport> nodes() {
        return members.stream()
                .map(member -> new NodeReport(
                        member.node(),
                        member.at(),
                        isUp(member),
                        member.own().map(MemberMessages::decode),
                        member.storage().map(StorageMessages::decode),
                        lagOf(member)))
                .toList();
    }

    ClusterHealth health(MoveStatus moves, HealthInquiry inquiry) {
        Set<String> seemUp =
                members.stream().filter(this::isUp).map(Found::node).collect(Collectors.toSet());
        HealthVerdict verdict = inquiry.verdict(members, seemUp, moves.layout(), gone);
        return new ClusterHealth(
                verdict, new ClusterStatus(verdict.availability(), nodes(), departed, moves, mismatches(), views));
    }

    private boolean isUp(Found member) {
        return member.own().isPresent()
                || (!member.nobodyListens()
                        && views.stream()
                                .allMatch(view -> view.member(member.node())
                                        .filter(seen -> seen.health() == MemberInfo.Health.ALIVE)
                                        .isPresent()));
    }

    private Optional<NodeLag> lagOf(Found member) {
        Stream<DescribeResponse> others = members.stream()
                .filter(other -> !other.node().equals(member.node()))
                .flatMap(other -> other.storage().stream());
        return views.stream()
                .flatMap(view -> view.member(member.node()).stream())
                .filter(seen -> seen.number().isPresent())
                .findFirst()
                .filter(seen -> seen.partitions() > 0)
                .flatMap(seen -> NodeLag.of(seen.number().getAsInt(), isUp(member), others));
    }

    /**
     * The members tell, since an address may mean something else where this program runs. What the survey found itself
     * counts for members that are down, or have answered.
     */
    private List<ClusterInfo.Mismatch> mismatches() {
        Map<List<String>, ClusterInfo.Mismatch> byTarget = new LinkedHashMap<>();
        Stream.concat(
                        members.stream()
                                .flatMap(member -> member.own().stream())
                                .flatMap(view -> view.getMismatchesList().stream()),
                        members.stream()
                                .filter(member -> !isUp(member) || member.own().isPresent())
                                .flatMap(member -> member.instead().stream()))
                .filter(each -> members.stream().anyMatch(member -> isStillAbout(each, member)))
                .map(MemberMessages::decode)
                .forEach(each -> byTarget.putIfAbsent(List.of(each.node(), each.address()), each));
        return List.copyOf(byTarget.values());
    }

    /** A member remembers a mismatch for some seconds; it is over if the node has moved to another address since. */
    private static boolean isStillAbout(AddressMismatch mismatch, Found member) {
        return member.node().equals(mismatch.getNode())
                && member.own().stream()
                        .flatMap(view -> view.getMembersList().stream())
                        .filter(self -> self.getNode().equals(member.node()))
                        .map(Member::getAddresses)
                        .allMatch(at -> List.of(at.getStorage(), at.getGossip(), at.getCluster())
                                .contains(mismatch.getAddress()));
    }
}
