package io.dotkv.client.admin.security;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ClusterSurvey;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Polling;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.ExportPolicyRequest;
import io.dotkv.proto.security.v1.GetPolicyRequest;
import io.dotkv.proto.security.v1.GetPolicyResponse;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.proto.security.v1.JoinResponse;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.Token;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.UpdatePolicyResponse;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@link SecurityAdmin} with methods that return at once. Threading: any thread. */
public final class AsyncSecurityAdmin {
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int SECRET_BYTES = 32;
    private static final int ID_DIGITS = 16;

    private final Caller caller;

    /** No part of the API. */
    public AsyncSecurityAdmin(Caller caller) {
        this.caller = caller;
    }

    /** See {@link SecurityAdmin#whoAmI()}. */
    public CompletionStage<CallerInfo> whoAmI() {
        return Stages.map(self(), self -> new CallerInfo(self.name(), PolicyMessages.roleGrants(self.grants())));
    }

    /** See {@link SecurityAdmin#ownGrants()}. */
    public CompletionStage<CallerGrants> ownGrants() {
        return self();
    }

    private CompletableFuture<CallerGrants> self() {
        return Stages.map(
                caller.call(Call.read(SecurityServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())),
                answer -> new CallerGrants(answer.getCaller(), PolicyMessages.decode(answer.getGrantsList())));
    }

    /** See {@link SecurityAdmin#grants()}. */
    public CompletionStage<List<UserGrants>> grants() {
        return Stages.map(
                newest(),
                policy -> policy.getUsersList().stream()
                        .map(PolicyMessages::grantsOf)
                        .toList());
    }

    /** See {@link SecurityAdmin#status()}. */
    public CompletionStage<SecurityStatus> status() {
        return survey();
    }

    /** See {@link SecurityAdmin#policy()}. */
    public CompletionStage<SecurityPolicy> policy() {
        return Stages.map(newest(), PolicyMessages::decode);
    }

    /** See {@link SecurityAdmin#update(PolicyChange...)}. */
    public CompletionStage<Long> update(PolicyChange... changes) {
        return send(List.of(changes));
    }

    /** See {@link SecurityAdmin#awaitApplied(long, Duration)}. */
    public CompletionStage<List<String>> awaitApplied(long revision, Duration patience) {
        CompletableFuture<SecurityStatus> last = Stages.then(ClusterSurvey.of(caller), survey -> {
            long startNanos = System.nanoTime();
            return Polling.until(
                    caller,
                    PAUSE,
                    before -> SecuritySurvey.ask(survey),
                    status -> status.where(report -> report.policyRevision() < revision)
                                    .isEmpty()
                            || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(patience) >= 0);
        });
        return Stages.map(last, status -> status.whereNot(report -> report.policyRevision() >= revision));
    }

    /** See {@link SecurityAdmin#enable(String)}. */
    public CompletionStage<IssuedToken> enable(String admin) {
        return Stages.then(survey(), status -> {
            List<String> unready =
                    status.whereNot(report -> report.certificateExpiresAt().isPresent());
            if (!unready.isEmpty()) {
                throw new RefusedException(
                        "Nothing was changed: all nodes must answer and run with --certs, and these do not: "
                                + String.join(", ", unready) + ".",
                        ErrorCode.FAILED_PRECONDITION,
                        "NOT_READY",
                        null);
            }
            return issue(
                    Token.newBuilder().setUser(admin),
                    PolicyChange.createUser(admin),
                    PolicyChange.grant(admin, RoleGrant.ADMIN),
                    PolicyChange.of(Change.newBuilder().setEnable(true)));
        });
    }

    /** See {@link SecurityAdmin#createToken(String)}. */
    public CompletionStage<IssuedToken> createToken(String user) {
        return issue(Token.newBuilder().setUser(user));
    }

    /** See {@link SecurityAdmin#createToken(String, Duration)}. */
    public CompletionStage<IssuedToken> createToken(String user, Duration ttl) {
        return issue(expiring(ttl).setUser(user));
    }

    /** See {@link SecurityAdmin#createJoinToken(int, Duration)}. */
    public CompletionStage<IssuedToken> createJoinToken(int uses, Duration ttl) {
        if (uses < 1) {
            throw new IllegalArgumentException("a join token has at least one use, not " + uses);
        }
        return issue(expiring(ttl).setUses(uses));
    }

    /** See {@link SecurityAdmin#join(String, String, List, PublicKey)}. */
    public CompletionStage<String> join(String secret, String node, List<String> hosts, PublicKey key) {
        JoinRequest request = JoinRequest.newBuilder()
                .setToken(secret)
                .setNode(node)
                .addAllHosts(hosts)
                .setPublicKey(ByteString.copyFrom(key.getEncoded()))
                .build();
        return Stages.map(
                caller.call(Call.write(SecurityServiceGrpc.getJoinMethod(), request, "")),
                JoinResponse::getCertificate);
    }

    /** See {@link SecurityAdmin#export()}. */
    public CompletionStage<Bytes> export() {
        return Stages.map(
                caller.call(Call.read(
                        SecurityServiceGrpc.getExportPolicyMethod(), ExportPolicyRequest.getDefaultInstance())),
                answer -> Messages.bytes(answer.getPolicy().toByteString()));
    }

    /** See {@link SecurityAdmin#planRestore(Bytes)}. */
    public CompletionStage<PolicyRestore> planRestore(Bytes exported) {
        return Stages.map(compare(exported), PolicyDifference::summary);
    }

    /** See {@link SecurityAdmin#restore(Bytes)}. */
    public CompletionStage<PolicyRestore> restore(Bytes exported) {
        return Stages.then(compare(exported), difference -> {
            CompletableFuture<Long> sent = CompletableFuture.completedFuture(0L);
            for (List<PolicyChange> some : difference.updates()) {
                sent = Stages.then(sent, revision -> send(some));
            }
            return Stages.map(sent, revision -> difference.summary());
        });
    }

    private CompletableFuture<PolicyDifference> compare(Bytes exported) {
        Policy saved;
        try {
            saved = Policy.parseFrom(exported.asBuffer());
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("these bytes are no exported policy", malformed);
        }
        return Stages.then(newest(), present -> check(new PolicyDifference(saved, present)));
    }

    private CompletableFuture<PolicyDifference> check(PolicyDifference difference) {
        if (difference.updates().isEmpty()) {
            return CompletableFuture.completedFuture(difference);
        }
        CompletableFuture<Void> harmless = difference.summary().revocations().isEmpty()
                ? CompletableFuture.allOf()
                : survey().thenAccept(difference::protect);
        // A node without certificates refuses also an update without changes.
        return Stages.map(Stages.then(harmless, done -> send(List.of())), revision -> difference);
    }

    private CompletableFuture<SecurityStatus> survey() {
        return Stages.then(ClusterSurvey.of(caller), SecuritySurvey::ask);
    }

    private CompletableFuture<Policy> newest() {
        return Stages.map(
                caller.call(Call.read(SecurityServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance())),
                GetPolicyResponse::getPolicy);
    }

    private CompletableFuture<Long> send(List<PolicyChange> changes) {
        UpdatePolicyRequest request = PolicyChange.request(changes);
        if (request.getChangesList().stream()
                .flatMap(change -> change.getGrant().getGrantsList().stream())
                .allMatch(grant -> grant.getDatabasesCount() == 0)) {
            return send(request);
        }
        return Stages.then(caller.call(SecuritySurvey.STATUS), status -> {
            if (!status.getKnowsDatabases()) {
                throw new RefusedException(
                        "Nothing was changed: a role for some databases needs all nodes to run format 5; finish the upgrade.",
                        ErrorCode.FAILED_PRECONDITION,
                        "UPGRADE_UNFINISHED",
                        null);
            }
            return send(request);
        });
    }

    private CompletableFuture<Long> send(UpdatePolicyRequest request) {
        return Stages.map(
                caller.call(Call.write(SecurityServiceGrpc.getUpdatePolicyMethod(), request, "")),
                UpdatePolicyResponse::getRevision);
    }

    private static Token.Builder expiring(Duration ttl) {
        return Token.newBuilder()
                .setExpiresAt(Times.message(
                        Instant.ofEpochSecond(Instant.now().plus(ttl).getEpochSecond() + 1)));
    }

    /** Adds a token after other changes. The prefix of its secret lets scanners find one that has leaked. */
    private CompletableFuture<IssuedToken> issue(Token.Builder token, PolicyChange... before) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String secret = "dotkv_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        String hash =
                Hashing.sha256().hashString(secret, StandardCharsets.UTF_8).toString();
        List<PolicyChange> changes = new ArrayList<>(List.of(before));
        changes.add(PolicyChange.of(Change.newBuilder().setCreateToken(token.setSha256(hash))));
        return Stages.map(send(changes), revision -> new IssuedToken(hash.substring(0, ID_DIGITS), secret, revision));
    }
}
