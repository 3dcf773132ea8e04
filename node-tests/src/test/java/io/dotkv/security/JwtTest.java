package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.grpc.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Date;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom the JWTs of an issuer name, and that they stay secret. */
@Tag("integration")
final class JwtTest {
    private static final String OPTIONS = "--jwt-keys ~/jwks --jwt-issuer idp ";

    @TempDir
    Path folder;

    private ECKey key;

    @BeforeEach
    void publish() throws Exception {
        TestIssuer root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        key = new ECKeyGenerator(Curve.P_256).generate();
        Files.writeString(folder.resolve("jwks"), new JWKSet(key).toString());
    }

    private String jwt(String type, String subject) throws Exception {
        SignedJWT jwt = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(new JOSEObjectType(type))
                        .build(),
                new JWTClaimsSet.Builder()
                        .subject(subject)
                        .issuer("idp")
                        .audience("shop")
                        .expirationTime(Date.from(TestIssuer.inAYear()))
                        .build());
        jwt.sign(new ECDSASigner(key));
        return jwt.serialize();
    }

    @Test
    void aPrefixKeepsTheSubjectsOfTheIssuerApart() throws Exception {
        try (GuardedNode node = new GuardedNode(folder, OPTIONS + "--jwt-user-prefix idp:")) {
            node.manage("security enable");
            Channel admin = node.connect("n1", jwt("JWT", "admin"));
            assertThat(whoAmI(admin)).isEqualTo("UNKNOWN_USER");
            node.manage("user create idp:admin");
            assertThat(whoAmI(admin)).isEqualTo("user idp:admin");
            assertThat(node.manage("security status")).doesNotContain("WARNING");
        }
    }

    @Test
    void withoutAPrefixTheSubjectIsTheUserAndTheStatusWarns() throws Exception {
        try (GuardedNode node = new GuardedNode(folder, OPTIONS)) {
            node.manage("security enable");
            assertThat(whoAmI(node.connect("n1", jwt("JWT", "admin")))).isEqualTo("user admin");
            assertThat(node.manage("security status")).contains("a JWT can name any user, also an admin, on n1");
        }
    }

    @Test
    void theTypesAndSubjectsOfRealIssuersAreAccepted() throws Exception {
        try (GuardedNode node = new GuardedNode(folder, OPTIONS)) {
            for (String subject : List.of("ann+ci@example.com", "Cg0+b/9w==", "a_b.com#EXT#@c", "s".repeat(255))) {
                node.manage("user create " + subject);
                assertThat(whoAmI(node.connect("n1", jwt("application/at+jwt", subject))))
                        .isEqualTo("user " + subject);
            }
        }
        JwtVerifier verifier = new JwtVerifier(folder.resolve("jwks"), "idp", "shop");
        for (String type : List.of("at+jwt", "at+JWT", "application/jwt", "JOSE")) {
            assertThat(verifier.subject(jwt(type, "web"), 0)).isEqualTo("web");
        }
        assertThatThrownBy(() -> verifier.subject(jwt("logout+jwt", "web"), 0)).hasMessageContaining("its typ");
    }

    @Test
    void aJwtInPlaceOfAnIdOrANameIsNotWrittenToTheAuditLog() throws Exception {
        String jwt = jwt("JWT", "web");
        Path log = folder.resolve("data/audit/calls.jsonl");
        try (GuardedNode node = new GuardedNode(folder, OPTIONS)) {
            assertThat(node.run(6, "token revoke " + jwt + " --certs ~/n1").err())
                    .contains("A JWT cannot be revoked")
                    .doesNotContain(jwt);
            assertThatThrownBy(() -> SecurityServiceGrpc.newBlockingStub(node.connect("n1", ""))
                            .withDeadlineAfter(PATIENCE)
                            .updatePolicy(UpdatePolicyRequest.newBuilder()
                                    .addChanges(Change.newBuilder().setRevokeToken("opaque-secret"))
                                    .addChanges(Change.newBuilder().setRevokeToken(jwt))
                                    .addChanges(Change.newBuilder().setRevokeToken("0123456789abcdef"))
                                    .addChanges(Change.newBuilder().setDeleteUser(jwt))
                                    .build()))
                    .hasMessageContaining("no token has that id");
            await("it is recorded", () -> Files.readString(log).contains("FAILED_PRECONDITION"));
        }
        assertThat(Files.readString(log))
                .contains("0123456789abcdef")
                .doesNotContain("opaque-secret", jwt.substring(jwt.lastIndexOf('.')));
    }
}
