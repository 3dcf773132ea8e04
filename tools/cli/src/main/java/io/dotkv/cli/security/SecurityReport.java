package io.dotkv.cli.security;

import com.google.common.collect.Maps;
import com.google.gson.JsonParser;
import com.google.protobuf.util.Timestamps;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.client.internal.CallFailed;
import io.dotkv.client.internal.Client;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.proto.cluster.v1.Addresses;
import io.dotkv.proto.cluster.v1.Member;
import io.dotkv.proto.security.v1.CertificateId;
import io.dotkv.proto.security.v1.GetStatusRequest;
import io.dotkv.proto.security.v1.GetStatusResponse;
import io.dotkv.proto.security.v1.Protection;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.tls.RevocationList;
import io.dotkv.tls.TlsFiles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How the members of a cluster are protected.
 *
 * @param members all of them, and their layers that run in other processes
 * @param answers of those that have answered, by name
 */
public record SecurityReport(List<String> members, Map<String, GetStatusResponse> answers) {
    private static final Map<String, Function<Addresses, String>> LAYERS =
            Map.of("", Addresses::getCluster, "/storage", Addresses::getStorage, "/gossip", Addresses::getGossip);

    /** Asks the members. */
    public static SecurityReport of(ClusterSurvey survey) {
        SortedSet<String> processes = new TreeSet<>();
        Map<String, GetStatusResponse> answers = new TreeMap<>();
        List<Member> members = survey.views().stream()
                .flatMap(view -> view.getMembersList().stream()
                        .filter(member ->
                                member.hasNumber() || view.getClusterId().isEmpty()))
                .toList();
        LAYERS.forEach((suffix, layer) -> {
            Function<Addresses, String> own =
                    all -> suffix.isEmpty() || !layer.apply(all).equals(all.getCluster()) ? layer.apply(all) : "";
            members.stream()
                    .filter(member -> suffix.isEmpty()
                            || !own.apply(member.getAddresses()).isEmpty())
                    .forEach(member -> processes.add(member.getNode() + suffix));
            survey.askMembers(own, SecurityServiceGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                    .forEach((node, status) -> answers.put(node + suffix, status));
        });
        return new SecurityReport(List.copyOf(processes), answers);
    }

    public static SecurityReport of(Client client) throws CallFailed {
        return of(ClusterSurvey.of(client));
    }

    private List<String> where(Predicate<GetStatusResponse> condition) {
        return members.stream()
                .filter(node -> condition.test(answers.getOrDefault(node, GetStatusResponse.getDefaultInstance())))
                .toList();
    }

    List<String> withoutCertificate() {
        return where(status -> !status.hasCertificateExpiresAt());
    }

    /** Those that a revocation would cut off; without an issuer, one for any issuer. */
    public List<String> using(CertificateId id) {
        return where(status -> status.getCertificateChainCount() == 0
                ? status.getCertificateSerial().equals(id.getSerial())
                : status.getCertificateChainList().stream()
                        .anyMatch(each -> each.getSerial().equals(id.getSerial())
                                && (id.getIssuer().isEmpty()
                                        || RevocationList.isSameIssuer(each.getIssuer(), id.getIssuer()))));
    }

    /** Those that have not answered, or that know nothing of issuers. */
    public List<String> withoutChain() {
        return where(status -> status.getCertificateChainCount() == 0);
    }

    boolean knowsIssuer(String issuer) {
        return answers.values().stream()
                .flatMap(status -> status.getCertificateChainList().stream())
                .anyMatch(each -> RevocationList.isSameIssuer(each.getIssuer(), issuer));
    }

    List<String> notAt(long revision) {
        return where(status -> status.getPolicyRevision() < revision);
    }

    /** Whether a node that has answered has an older policy. */
    boolean lags(long revision) {
        return notAt(revision).stream().anyMatch(answers::containsKey);
    }

    /** Sentences on insecure nodes, on JWTs, and on certificates that expire soon. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        List<String> open = where(status -> status.getProtection() == Protection.INSECURE);
        if (!open.isEmpty()) {
            warnings.add("INSECURE: everybody who reaches " + String.join(", ", open)
                    + " can read, change and delete all data (--insecure).");
        }
        List<String> sharing = where(GetStatusResponse::getJwtNamesAnyUser);
        if (!sharing.isEmpty()) {
            warnings.add("WARNING: a JWT can name any user, also an admin, on " + String.join(", ", sharing)
                    + ". Set --jwt-user-prefix.");
        }
        long soon = Instant.now().plus(TlsFiles.WARNING).getEpochSecond();
        List<String> expiring = where(status -> status.hasCertificateExpiresAt()
                && status.getCertificateExpiresAt().getSeconds() < soon);
        if (!expiring.isEmpty()) {
            warnings.add("WARNING: certificates expire within " + TlsFiles.WARNING.toDays() + " days on "
                    + String.join(", ", expiring) + ". Renew them.");
        }
        return warnings;
    }

    /** A sentence, if a node has a certificate. */
    public Optional<String> firstExpiry() {
        return answers.values().stream()
                .filter(GetStatusResponse::hasCertificateExpiresAt)
                .map(GetStatusResponse::getCertificateExpiresAt)
                .min(Timestamps.comparator())
                .map(time -> "The first certificate of a node expires at " + Timestamps.toString(time) + ".");
    }

    /** By node. */
    public Map<String, Object> json() {
        return Maps.transformValues(answers, status -> JsonParser.parseString(Json.of(status)));
    }

    Table table() {
        Table table = new Table().row("NODE", "PROTECTION", "POLICY", "CERTIFICATE", "EXPIRES");
        for (String node : members) {
            GetStatusResponse status = answers.get(node);
            if (status == null) {
                table.row(node, "no answer", "-", "-", "-");
            } else {
                boolean hasTls = status.hasCertificateExpiresAt();
                table.row(
                        node,
                        status.getProtection().name().toLowerCase(Locale.ROOT),
                        Long.toString(status.getPolicyRevision()),
                        hasTls ? status.getCertificateSerial() : "-",
                        hasTls ? Timestamps.toString(status.getCertificateExpiresAt()) : "-");
            }
        }
        return table;
    }
}
