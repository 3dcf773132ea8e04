package io.dotkv.security;

import static io.dotkv.security.GuardedNode.PATIENCE;
import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.proto.security.v1.Change;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.SecurityServiceGrpc;
import io.dotkv.proto.security.v1.UpdatePolicyRequest;
import io.dotkv.proto.security.v1.User;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.RevocationList;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The root and each intermediate count their serial numbers from 1000, as openssl ca does. */
@Tag("integration")
final class RevocationTest {
    @TempDir
    Path folder;

    private TestIssuer root;
    private TestIssuer nodes;
    private TestIssuer users;
    private TestIssuer renewedUsers;
    private GuardedNode node;

    @BeforeEach
    void start() throws Exception {
        root = TestIssuer.root("root", 1);
        nodes = root.intermediate("nodes", 0x1000);
        users = root.intermediate("users", 0x1001);
        renewedUsers = root.intermediate("users", 0x1002);
        nodes.issue("node/n1", 0x2000).writeTo(folder.resolve("n1"), pem(root, users, renewedUsers), nodes);
        node = new GuardedNode(folder, "");
        node.cluster.store(withWeb().build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static Policy.Builder withWeb() {
        return Policy.newBuilder().addUsers(User.newBuilder().setName("web"));
    }

    private Channel web(String name, TestIssuer issuer, long serial, TestIssuer... presented) throws Exception {
        issuer.issue("user/web", serial).writeTo(folder.resolve(name), pem(root), presented);
        return node.connect(name, "");
    }

    private Policy policy() throws Exception {
        return Policy.parseFrom(node.cluster
                .view()
                .toCompletableFuture()
                .get()
                .agreement()
                .orElseThrow()
                .state()
                .access()
                .policy()
                .array());
    }

    @Test
    void aRevocationHitsTheCertificateOfOneIssuerUntilItIsTakenBack() throws Exception {
        Channel revoked = web("web", nodes, 0x1000, nodes);
        Channel other = web("other", users, 0x1000);
        assertThat(whoAmI(revoked)).isEqualTo("user web");

        node.manage("cert revoke --file ~/web");

        assertThat(whoAmI(revoked)).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(other)).isEqualTo("user web");
        assertThat(node.manage("cert revoked")).contains("1000", "CN=nodes");
        assertThat(policy().getRevokedCertificatesList())
                .as("what a node refuses that knows only serial numbers")
                .containsExactly("1000");

        node.run(6, "cert unrevoke 1000 --certs ~/n1");
        node.manage("cert unrevoke 10:00 --issuer cn=NODES");
        assertThat(whoAmI(node.connect("web", ""))).isEqualTo("user web");
        assertThat(policy()).isEqualTo(withWeb().build());
    }

    @Test
    void theWholeChainOfANodeIsGuarded() throws Exception {
        for (String own : List.of("1000", "1000 --issuer CN=root", "2000", "--file ~/n1")) {
            assertThat(node.run(2, "cert revoke " + own + " --certs ~/n1").err())
                    .contains("n1 would be cut off");
        }
        assertThatThrownBy(() -> SecurityServiceGrpc.newBlockingStub(node.connect("n1", ""))
                        .withDeadlineAfter(PATIENCE)
                        .updatePolicy(UpdatePolicyRequest.newBuilder()
                                .addChanges(Change.newBuilder().setRevokeCertificate("1000"))
                                .build()))
                .hasMessageContaining("an issuer of this node");
        node.otherMembers.add("n2");
        assertThat(node.run(2, "cert revoke 1000 --issuer CN=users --certs ~/n1")
                        .err())
                .contains("n2 may compare serial numbers alone");
        assertThat(policy()).isEqualTo(withWeb().build());

        node.manage("cert revoke 1000 --force");
        assertThat(whoAmI(node.connect("n1", ""))).isEqualTo("CERTIFICATE_REVOKED");
    }

    @Test
    void whatNamesNoRevocableCertificateIsRefused() {
        node.run(2, "cert revoke --certs ~/n1");
        node.run(6, "cert revoke xyz --certs ~/n1");
        node.run(6, "cert revoke 7 --issuer nonsense --certs ~/n1");
        assertThat(node.run(2, "cert revoke --file ~/n1/ca.crt --certs ~/n1").err())
                .contains("is a root");
        assertThat(node.run(0, "cert revoke 7 --issuer CN=typo --certs ~/n1").err())
                .contains("Compare its name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1001", "1001 --issuer CN=root"})
    void anIntermediateInTheTrustedFileIsRevokedAlthoughNobodyPresentsIt(String id) throws Exception {
        TestIssuer team = users.intermediate("team", 5);
        Channel below = web("below", team, 6, team);
        Channel direct = web("direct", users, 7);
        Channel sameName = web("renewed", renewedUsers, 7);
        assertThat(whoAmI(direct)).isEqualTo("user web");

        node.manage("cert revoke " + id);

        assertThat(whoAmI(direct)).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(below)).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(sameName)).isEqualTo("user web");
    }

    @Test
    void aBareSerialNumberRefusesWhatIsPresentedAndNothingElse() throws Exception {
        node.cluster.store(
                withWeb().addAllRevokedCertificates(List.of("1", "1001", "7")).build());
        node.manage("cert revoke 7 --issuer CN=nodes");
        node.manage("cert unrevoke 7 --issuer CN=nodes");

        assertThat(whoAmI(web("seven", users, 7))).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(web("presenting", users, 8, users))).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(web("eight", users, 8))).isEqualTo("user web");

        node.manage("cert revoke 1001");
        node.manage("cert unrevoke 7");
        assertThat(whoAmI(node.connect("eight", ""))).isEqualTo("CERTIFICATE_REVOKED");
        assertThat(whoAmI(web("free", renewedUsers, 7))).isEqualTo("user web");
    }

    @Test
    void theCopyOnDiskKeepsIssuersAndReadsBareSerialNumbers() throws Exception {
        Path file = folder.resolve("copy");
        new DurableFile(file, 1).write("7\n8".getBytes(StandardCharsets.UTF_8));
        assertThat(new Revocations(file, new PolicyRegister()).refuses(presenting(users.issue("user/web", 8))))
                .isTrue();

        node.manage("cert revoke 9 --issuer CN=users");
        PolicyRegister register = new PolicyRegister();
        register.follow(node.cluster);
        new Revocations(file, register).save();

        Revocations restarted = new Revocations(file, new PolicyRegister());
        assertThat(restarted.refuses(presenting(users.issue("user/web", 9)))).isTrue();
        assertThat(restarted.refuses(presenting(nodes.issue("user/web", 9)))).isFalse();
        assertThat(restarted.refuses(presenting(users.issue("user/web", 8)))).isFalse();
    }

    private static CertificateChain presenting(TestIssuer own) {
        return new CertificateChain(List.of(own.certificate()), List.of(), false, Instant.MAX);
    }

    @Test
    void aNodeDoesNotTakeARenewedCertificateThatIsRevoked() throws Exception {
        Path own = nodes.issue("node/n2", 3).writeTo(folder.resolve("n2"), pem(root), nodes);
        RevocationList list = new RevocationList(Policy.newBuilder().addRevokedCertificates("4"));
        NodeCertificates certificates = new NodeCertificates(own, list::refuses);
        for (int serial : List.of(5, 4)) {
            nodes.issue("node/n2", serial).writeTo(own, pem(root), nodes);
            certificates.reload();
            assertThat(certificates.serial()).isEqualTo("5");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"user/web", "node/n2"})
    void anExpiredCertificateEndsItsConnectionAndIsRefusedInAResumedSession(String who) throws Exception {
        for (long seconds = 2; ; seconds *= 2) {
            Instant end = Instant.now().plusSeconds(seconds);
            TestIssuer brief = users.issue(who, 9, CertificateAuthority.newKey(), end);
            // Its context keeps the session for the next connection.
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", node.port())
                    .sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                            .trustManager(root.certificate())
                            .keyManager(brief.key().getPrivate(), brief.certificate())
                            .build())
                    .build();
            try {
                if (whoAmI(channel).equals(who.replace('/', ' '))) {
                    await("it is closed", () -> channel.getState(false) != ConnectivityState.READY);
                    await("it has expired", () -> Instant.now().isAfter(end));
                    assertThat(whoAmI(channel)).isEqualTo("CERTIFICATE_EXPIRED");
                    return;
                }
                assertThat(Instant.now()).as("the machine was too slow").isAfter(end.minusSeconds(1));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void anExpiredCertificateThatTheChainDoesNotNeedDoesNoHarm() throws Exception {
        TestIssuer crossSigned = TestIssuer.root("former", 1)
                .intermediate("root", 3, root.key(), Instant.now().minusSeconds(60));
        assertThat(whoAmI(web("web", nodes, 8, nodes, crossSigned))).isEqualTo("user web");
    }
}
