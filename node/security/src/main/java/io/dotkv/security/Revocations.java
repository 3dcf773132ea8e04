package io.dotkv.security;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.Revocation;
import io.dotkv.security.policy.AccessPolicy;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.RevocationList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/**
 * The revoked certificates. A copy on disk holds after a restart, until the process has learned the policy. It has a
 * line for each serial number, and one for each {@link Revocation}: a plus sign and the message in base64.
 *
 * <p>Threading: any thread, but {@link #save} on one.
 */
final class Revocations {
    private static final String RECORD = "+";

    private final DurableFile file;
    private final PolicyRegister register;
    private volatile RevocationList saved;

    Revocations(Path path, PolicyRegister register) throws IOException {
        this.file = new DurableFile(path, 1);
        this.register = register;
        Policy.Builder copy = Policy.newBuilder();
        String text = new String(file.read().orElse(new byte[0]), StandardCharsets.UTF_8);
        for (String line : text.lines().toList()) {
            if (line.startsWith(RECORD)) {
                copy.addRevocations(Revocation.parseFrom(Base64.getDecoder().decode(line.substring(1))));
            } else {
                copy.addRevokedCertificates(line);
            }
        }
        saved = new RevocationList(copy);
    }

    private RevocationList newest() {
        return register.known().map(AccessPolicy::revocations).orElse(saved);
    }

    boolean refuses(CertificateChain chain) {
        return newest().refuses(chain);
    }

    /** Updates the copy. */
    void save() {
        RevocationList known = newest();
        List<Revocation> all = known.all();
        if (all.equals(saved.all())) {
            return;
        }
        List<String> lines = Stream.concat(
                        all.stream().map(Revocation::getSerial).distinct(),
                        all.stream().map(each -> RECORD + Base64.getEncoder().encodeToString(each.toByteArray())))
                .toList();
        try {
            file.write(String.join("\n", lines).getBytes(StandardCharsets.UTF_8));
            saved = known;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
