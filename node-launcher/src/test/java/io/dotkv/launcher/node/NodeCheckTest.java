package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.UsageException;
import io.dotkv.net.CertificateName;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("integration")
class NodeCheckTest {
    @TempDir
    private Path folder = Path.of("");

    private String check(String... options) throws Exception {
        NodeCommand command = new NodeCommand();
        StringWriter out = new StringWriter();
        new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .setOut(new PrintWriter(out))
                .parseArgs(Stream.concat(Stream.of("--check", "--data=" + folder.resolve("data")), Stream.of(options))
                        .toArray(String[]::new));
        assertThat(command.call()).isZero();
        return out.toString();
    }

    private void assertRefused(String cause, String... options) {
        assertThatThrownBy(() -> check(options))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void itMakesNothingAndNeedsNoPort() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            assertThat(check("--name=a", "--listen=127.0.0.1:" + taken.getLocalPort()))
                    .startsWith("The options are valid. Node a would listen on 127.0.0.1:");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void optionsThatContradictAreRefused() {
        assertRefused("needs --seeds", "--expect=3");
        assertRefused("do not fit", "--memory-mib=512", "--block-cache-mib=512");
        assertRefused("the same port", "--listen=127.0.0.1:1", "--metrics=*:1");
        assertRefused("the same port", "--metrics=127.0.0.1:1", "--redis=127.0.0.1:1");
        assertRefused("--redis *:1 can be reached from other machines", "--redis=*:1");
    }

    @Test
    void anAddressOfAnotherMachineIsRefused() {
        assertRefused("no address of this machine", "--listen=203.0.113.77:1", "--insecure");
    }

    @Test
    void aFolderThatTheNodeCannotUseIsRefused() throws IOException {
        Files.createDirectories(folder.resolve("data/storage/log"));
        assertRefused("belongs to a node with --engine log");

        Path identity = Files.writeString(NodeSettings.identityIn(folder.resolve("data")), "something else");
        assertRefused("is damaged", "--engine=log");
        assertRefused("is not a folder", "--data=" + identity.resolve("below"));
    }

    @Test
    void certificatesAndKeysAreRead() throws Exception {
        Path authority = folder.resolve("ca");
        Path certs = folder.resolve("certs");
        CertificateAuthority.create(authority, "test", Duration.ofDays(1));
        KeyPair pair = CertificateAuthority.newKey();
        String roots = Files.readString(authority.resolve(TlsFiles.ROOTS));
        String certificate = new CertificateAuthority(authority)
                .issue(CertificateName.of("test", true, "a"), List.of(), pair.getPublic(), Duration.ofDays(1));
        TlsFiles.write(certs, roots, certificate, pair.getPrivate());

        assertThat(check("--certs=" + certs, "--ca=" + authority)).contains("Node a would");
        assertThat(folder.resolve("data")).doesNotExist();
        assertRefused("ca.key", "--certs=" + certs, "--ca=" + certs);
        assertRefused(
                "not a JSON Web Key Set",
                "--certs=" + certs,
                "--jwt-issuer=x",
                "--jwt-keys=" + certs.resolve(TlsFiles.ROOTS));

        TlsFiles.write(certs, roots, certificate, CertificateAuthority.newKey().getPrivate());
        assertRefused("key of its certificate", "--certs=" + certs);
    }
}
