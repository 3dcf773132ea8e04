package io.dotkv.security;

import static io.dotkv.security.GuardedNode.await;
import static io.dotkv.security.GuardedNode.whoAmI;
import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import io.dotkv.launcher.Run;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.NodeCertificates;
import io.dotkv.tls.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Instant;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys and authorities that other tools make. */
@Tag("integration")
final class ForeignCertificatesTest {
    @TempDir
    Path folder;

    private TestIssuer root;

    @BeforeEach
    void createAuthority() throws Exception {
        root = TestIssuer.root("root", 1);
    }

    private Path nodeWith(String algorithm, int bits) throws Exception {
        KeyPairGenerator keys = KeyPairGenerator.getInstance(algorithm);
        keys.initialize(bits);
        return root.issue("node/n1", bits, keys.generateKeyPair(), TestIssuer.inAYear())
                .writeTo(folder.resolve("n1"), pem(root));
    }

    @ParameterizedTest
    @CsvSource({"EC, 256", "EC, 384", "RSA, 2048"})
    void eachKindOfKeyThatIsAcceptedCompletesAHandshake(String algorithm, int bits) throws Exception {
        nodeWith(algorithm, bits);
        try (GuardedNode node = new GuardedNode(folder, "")) {
            assertThat(whoAmI(node.connect("n1", ""))).isEqualTo("node n1");
        }
    }

    @Test
    void aKeyThatNobodyCouldConnectToIsRefusedAtReloadAndAtTheStart() throws Exception {
        NodeCertificates running = new NodeCertificates(nodeWith("EC", 256), _ -> false);
        Path renewed = nodeWith("EC", 521);
        running.reload();
        assertThat(running.serial()).isEqualTo(Integer.toHexString(256));
        assertThatThrownBy(() -> new NodeCertificates(renewed, _ -> false)).hasMessageContaining("P-256, P-384 or RSA");
    }

    @Test
    void anIssuedCertificateNamesTheKeyIdentifierThatItsAuthorityStates() throws Exception {
        Path authority = root.writeTo(folder.resolve("ca"), pem(root));
        Files.move(authority.resolve("tls.key"), authority.resolve("ca.key"));
        String[] create = {"cert", "create-client", "web", "--ca=" + authority, "--out=" + folder.resolve("web")};
        assertThat(Run.of(create).err()).contains("add --cluster");
        assertThat(Run.of(ObjectArrays.concat(create, "--cluster=shop")).out())
                .contains("user web of cluster shop", "CN=root");

        byte[] issued = TlsFiles.read(folder.resolve("web")).chain().getFirst().getEncoded();
        assertThat(AuthorityKeyIdentifier.fromExtensions(new X509CertificateHolder(issued).getExtensions()))
                .isEqualTo(new AuthorityKeyIdentifier(TestIssuer.KEY_ID));
    }

    @Test
    void aFailedHandshakeIsLoggedWithItsCause() throws Exception {
        nodeWith("EC", 256);
        root.issue("user/web", 3, CertificateAuthority.newKey(), Instant.now().minusSeconds(60))
                .writeTo(folder.resolve("web"), pem(root));
        try (GuardedNode node = new GuardedNode(folder, "")) {
            assertThat(whoAmI(node.connect("web", ""))).isEqualTo("UNAVAILABLE");
            await("it is logged", () -> !node.turnedAway.isEmpty());
            assertThat(node.turnedAway.getFirst()).contains("failed TLS handshake", "CertificateExpired", "NotAfter");
        }
    }
}
