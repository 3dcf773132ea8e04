package io.dotkv.client.admin.security;

import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.security.v1.GetStatusRequest;
import io.dotkv.proto.security.v1.GetStatusResponse;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** Asks every process of every member how it is protected. */
final class SecuritySurvey {
    static final Call<GetStatusRequest, GetStatusResponse> STATUS =
            Call.read(SecurityServiceGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance());

    /** By the ending of the name of the process. The address is empty if a layer has no process of its own. */
    private static final Map<String, Function<Addresses, String>> LAYERS = Map.of(
            "", Addresses::getCluster,
            "/storage", all -> separate(all.getStorage(), all),
            "/gossip", all -> separate(all.getGossip(), all));

    private SecuritySurvey() {}

    private static String separate(String address, Addresses all) {
        return address.equals(all.getCluster()) ? "" : address;
    }

    static CompletableFuture<SecurityStatus> ask(ClusterSurvey survey) {
        SortedMap<String, SecurityStatus.Report> reports = new ConcurrentSkipListMap<>();
        CompletableFuture<?>[] asked = LAYERS.entrySet().stream()
                .map(layer -> survey.askMembers(layer.getValue(), STATUS)
                        .thenAccept(answers -> answers.forEach(
                                (node, status) -> reports.put(node + layer.getKey(), PolicyMessages.decode(status)))))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(asked)
                .thenApply(done -> new SecurityStatus(processes(survey), Collections.unmodifiableSortedMap(reports)));
    }

    private static List<String> processes(ClusterSurvey survey) {
        return survey.views().stream()
                .map(ClusterSurvey.View::cluster)
                .flatMap(view -> view.getMembersList().stream()
                        .filter(member ->
                                member.hasNumber() || view.getClusterId().isEmpty()))
                .flatMap(member -> LAYERS.entrySet().stream()
                        .filter(layer -> layer.getKey().isEmpty()
                                || !layer.getValue()
                                        .apply(member.getAddresses())
                                        .isEmpty())
                        .map(layer -> member.getNode() + layer.getKey()))
                .distinct()
                .sorted()
                .toList();
    }
}
