package io.dotkv.security;

import static io.dotkv.tls.DeniedException.require;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import com.google.protobuf.util.Timestamps;
import com.google.rpc.Code;
import com.google.rpc.Status;
import io.dotkv.kernel.NodeId;
import io.dotkv.net.CertificateName;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.ExportPolicyRequest;
import io.dotkv.proto.security.v1.ExportPolicyResponse;
import io.dotkv.proto.security.v1.GetPolicyRequest;
import io.dotkv.proto.security.v1.GetPolicyResponse;
import io.dotkv.proto.security.v1.GetStatusRequest;
import io.dotkv.proto.security.v1.GetStatusResponse;
import io.dotkv.proto.security.v1.JoinRequest;
import io.dotkv.proto.security.v1.JoinResponse;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Protection;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.UpdatePolicyResponse;
import io.dotkv.proto.security.v1.WhoAmIRequest;
import io.dotkv.proto.security.v1.WhoAmIResponse;
import io.dotkv.security.policy.AccessPolicy;
import io.dotkv.security.policy.PolicyChanges;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.DeniedException;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.RevocationList;
import io.dotkv.tls.Secrets;
import io.dotkv.wire.ErrorStatus;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** Offers the access policy over gRPC. Handlers never block. */
final class SecurityGrpcService extends SecurityServiceGrpc.SecurityServiceImplBase {
    private static final Duration VALIDITY = Duration.ofDays(365);
    private static final int MAX_HOSTS = 100;

    private final PolicyRegister register;
    private final Optional<NodeCertificates> certificates;
    private final Optional<CertificateAuthority> authority;
    private final Supplier<Protection> protection;
    private final boolean jwtNamesAnyUser;
    private final boolean hasUsers;

    SecurityGrpcService(
            PolicyRegister register,
            Optional<NodeCertificates> certificates,
            Optional<CertificateAuthority> authority,
            Supplier<Protection> protection,
            SecuritySettings settings) {
        this.register = register;
        this.certificates = certificates;
        this.authority = authority;
        this.protection = protection;
        this.jwtNamesAnyUser = settings.jwtNamesAnyUser();
        this.hasUsers = settings.checksCalls();
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> out) {
        Caller caller = Login.callerOf(Login.KEY.get());
        out.onNext(WhoAmIResponse.newBuilder()
                .setCaller(caller.toString())
                .addAllGrants(ShownGrants.of(caller.user()).getGrantsList())
                .build());
        out.onCompleted();
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> out) {
        GetStatusResponse.Builder status = GetStatusResponse.newBuilder()
                .setProtection(protection.get())
                .setJwtNamesAnyUser(jwtNamesAnyUser)
                .setKnowsDatabases(register.areDatabasesKnown());
        certificates.ifPresent(own -> status.setCertificateSerial(own.serial())
                .addAllCertificateChain(
                        own.chain().all().map(RevocationList::idOf).toList())
                .setCertificateExpiresAt(Timestamps.fromSeconds(own.expiresAt().getEpochSecond())));
        register.known().ifPresent(policy -> status.setPolicyRevision(policy.revision()));
        out.onNext(status.build());
        out.onCompleted();
    }

    @Override
    public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> out) {
        answer(
                out,
                () -> register.update(AccessPolicy::message).thenApply(_ -> {
                    Policy.Builder policy = ShownGrants.of(register.current().message());
                    policy.getTokensBuilderList().forEach(token -> token.setSha256(Secrets.id(token.getSha256())));
                    return GetPolicyResponse.newBuilder().setPolicy(policy).build();
                }));
    }

    @Override
    public void exportPolicy(ExportPolicyRequest request, StreamObserver<ExportPolicyResponse> out) {
        answer(
                out,
                () -> CompletableFuture.completedFuture(ExportPolicyResponse.newBuilder()
                        .setPolicy(ShownGrants.of(register.current().message()).clearTokens())
                        .build()));
    }

    @Override
    public void updatePolicy(UpdatePolicyRequest request, StreamObserver<UpdatePolicyResponse> out) {
        answer(out, () -> {
            require(hasUsers, "this node runs without --certs and --password-file, and so without users");
            require(
                    certificates.isPresent() || Iterables.all(request.getChangesList(), SecurityGrpcService::isOfUsers),
                    "that needs a node that runs with --certs");
            // An open node lets strangers call this rpc. They must not leave a user behind.
            Login.callerOf(Login.KEY.get()).require(AccessLevel.ADMIN, null);
            if (request.getChangesList().stream()
                    .anyMatch(change -> change.getCreateToken().getUses() != 0)) {
                requireAuthority();
            }
            require(
                    register.areDatabasesKnown()
                            || request.getChangesList().stream()
                                    .flatMap(change -> change.getGrant().getGrantsList().stream())
                                    .allMatch(grant -> grant.getDatabasesCount() == 0),
                    "a role for some databases needs all nodes to run format 5; finish the upgrade");
            return register.update(policy -> changed(policy, request))
                    .thenApply(revision -> UpdatePolicyResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    private static boolean isOfUsers(Change change) {
        return switch (change.getKindCase()) {
            case ENABLE, REVOKE_CERTIFICATE, REVOKE_ISSUED_CERTIFICATE -> false;
            default -> true;
        };
    }

    /** Nodes that refuse each other cannot agree to take a revocation back. */
    private Policy changed(AccessPolicy before, UpdatePolicyRequest request) {
        Policy after = PolicyChanges.apply(before.message(), request.getChangesList(), System.currentTimeMillis());
        CertificateChain issuers =
                certificates.map(own -> own.chain().issuers()).orElse(CertificateChain.NONE);
        require(
                request.getForce()
                        || before.revocations().refuses(issuers)
                        || !new RevocationList(after).refuses(issuers),
                "that would revoke an issuer of this node, and cut off all nodes of that issuer");
        return after;
    }

    @Override
    public void join(JoinRequest request, StreamObserver<JoinResponse> out) {
        String use = request.getNode() + " " + serialOf(request).toString(16);
        Function<AccessPolicy, Policy> spend =
                policy -> PolicyChanges.join(policy, request.getToken(), use, System.currentTimeMillis());
        answer(out, () -> {
            // A wrong token costs no round of the register.
            var _ = spend.apply(register.current());
            requireAuthority();
            return CompletableFuture.supplyAsync(() -> issue(request))
                    .thenCompose(response -> register.update(spend).thenApply(_ -> response));
        });
    }

    /** The same for a repeated request, so that one use of a token is one certificate to revoke. */
    static BigInteger serialOf(JoinRequest request) {
        return new BigInteger(
                1, Hashing.sha256().hashBytes(request.toByteArray()).asBytes(), 0, 16);
    }

    private void requireAuthority() {
        require(authority.isPresent(), "join tokens need a node that runs with --ca, and this one does not");
    }

    private JoinResponse issue(JoinRequest request) {
        try {
            CertificateName name =
                    CertificateName.of(certificates.orElseThrow().name().cluster(), true, request.getNode());
            require(!register.isMember(new NodeId(name.name())), "the cluster has a member " + name.name());
            require(
                    request.getHostsCount() > 0 && request.getHostsCount() <= MAX_HOSTS,
                    "a node has 1 to " + MAX_HOSTS + " hosts");
            PublicKey key = KeyFactory.getInstance("EC")
                    .generatePublic(
                            new X509EncodedKeySpec(request.getPublicKey().toByteArray()));
            return JoinResponse.newBuilder()
                    .setCertificate(authority
                            .orElseThrow()
                            .issue(name, request.getHostsList(), key, VALIDITY, serialOf(request)))
                    .build();
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new DeniedException(
                    Code.INVALID_ARGUMENT, "INVALID_REQUEST", "No certificate was issued: " + e.getMessage());
        }
    }

    private static Status notAgreed(Throwable failure) {
        String why = Throwables.getRootCause(failure).getMessage();
        return ErrorStatus.of(
                        Code.UNAVAILABLE, "NOT_AGREED", "The cluster register has not confirmed the policy: " + why)
                .build();
    }

    private static <R> void answer(StreamObserver<R> out, Supplier<CompletionStage<R>> operation) {
        var _ = CompletableFuture.completedFuture(operation)
                .thenCompose(Supplier::get)
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        out.onNext(response);
                        out.onCompleted();
                    } else {
                        out.onError(StatusProto.toStatusRuntimeException(
                                failure.getCause() instanceof DeniedException denial
                                        ? denial.status()
                                        : notAgreed(failure)));
                    }
                });
    }
}
