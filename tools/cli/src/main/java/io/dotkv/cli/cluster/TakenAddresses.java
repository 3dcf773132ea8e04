package io.dotkv.cli.cluster;

import io.dotkv.client.internal.NodeReport;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.proto.cluster.v1.AddressMismatch;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The addresses of members at which other nodes answer. The members tell, since an address may mean something else
 * where this program runs. What the program found itself counts for members that are down.
 */
record TakenAddresses(List<AddressMismatch> mismatches, String clusterId) {
    static TakenAddresses of(List<NodeReport> members, Collection<GetClusterResponse> views) {
        Map<List<String>, AddressMismatch> byTarget = new LinkedHashMap<>();
        Stream.concat(
                        members.stream()
                                .flatMap(member -> member.own().stream())
                                .flatMap(view -> view.getMismatchesList().stream()),
                        members.stream()
                                .filter(member ->
                                        !member.isUp(views) || member.own().isPresent())
                                .flatMap(member -> member.instead().stream()))
                .filter(each -> members.stream().anyMatch(member -> isStillAbout(each, member)))
                .forEach(each -> byTarget.putIfAbsent(List.of(each.getNode(), each.getAddress()), each));
        return new TakenAddresses(
                new ArrayList<>(byTarget.values()), views.iterator().next().getClusterId());
    }

    /** A member remembers a mismatch for some seconds; it is over if the node has moved to another address since. */
    private static boolean isStillAbout(AddressMismatch mismatch, NodeReport member) {
        return member.node().equals(mismatch.getNode())
                && member.own().stream()
                        .flatMap(view -> view.getMembersList().stream())
                        .filter(self -> self.getNode().equals(member.node()))
                        .map(self -> self.getAddresses())
                        .allMatch(at -> List.of(at.getStorage(), at.getGossip(), at.getCluster())
                                .contains(mismatch.getAddress()));
    }

    Stream<String> sentences() {
        return mismatches.stream()
                .map(each -> "At " + each.getAddress() + ", the address of " + each.getNode() + ", answers "
                        + found(each) + ". It gets no data and counts in no quorum as " + each.getNode() + ". Start "
                        + each.getNode() + " at a free address.");
    }

    private String found(AddressMismatch mismatch) {
        boolean isForeign = !mismatch.getFoundClusterId().equals(clusterId);
        return new NodeIdentity("", mismatch.getFoundNode()) + (isForeign ? " of another cluster" : "");
    }
}
