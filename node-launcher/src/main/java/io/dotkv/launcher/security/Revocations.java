package io.dotkv.launcher.security;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.launcher.policy.PolicyRegister;
import io.dotkv.launcher.tls.CertificateName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The revoked certificates. A copy on disk holds after a restart, until the process has learned the policy. Any thread.
 */
final class Revocations {
    private final DurableFile file;
    private final PolicyRegister register;
    private volatile List<String> saved;

    Revocations(Path path, PolicyRegister register) throws IOException {
        this.file = new DurableFile(path, 1);
        this.register = register;
        saved = new String(file.read().orElse(new byte[0]), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }

    boolean contains(X509Certificate certificate) {
        return register.known()
                .map(policy -> policy.isRevoked(certificate))
                .orElseGet(() -> saved.contains(CertificateName.serialOf(certificate)));
    }

    /** Updates the copy. */
    void save() {
        List<String> known = register.known()
                .<List<String>>map(policy -> policy.message().getRevokedCertificatesList())
                .orElse(saved);
        try {
            if (!known.equals(saved)) {
                file.write(String.join("\n", known).getBytes(StandardCharsets.UTF_8));
                saved = known;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
