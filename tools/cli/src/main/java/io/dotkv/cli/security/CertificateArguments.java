package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.UsageException;
import io.dotkv.client.admin.security.CertificateId;
import io.dotkv.net.PemReader;
import io.dotkv.tls.CertificateChain;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a certificate: its file, or its serial number and optionally its issuer. */
final class CertificateArguments {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SERIAL",
            description = "The serial number that dotkv cert show prints.")
    private @Nullable String serial;

    @Option(
            names = "--issuer",
            paramLabel = "NAME",
            description = "The issuer that dotkv cert show prints. Default: any issuer.")
    private @Nullable String issuer;

    @Option(
            names = "--file",
            paramLabel = "PATH",
            description =
                    "Take the serial number and the issuer from this certificate, or from tls.crt of this folder.")
    private @Nullable Path file;

    boolean isIssuerTyped() {
        return issuer != null;
    }

    /** Refuses a malformed one as a node would. */
    CertificateId id() {
        refuse((serial == null) == (file == null), "give either SERIAL or --file PATH");
        refuse(issuer != null && (file != null || issuer.isBlank()), "--issuer takes a name, and goes with SERIAL");
        return PolicyCommand.valid(() -> file != null
                ? read(file)
                : CertificateId.of(Objects.requireNonNull(serial), Objects.requireNonNullElse(issuer, "")));
    }

    private static CertificateId read(Path path) {
        try {
            X509Certificate first = PemReader.certificates(
                            Files.isDirectory(path) ? path.resolve(TlsFiles.CERTIFICATE) : path)
                    .getFirst();
            refuse(CertificateChain.isRoot(first), path + " is a root; remove it from ca.crt instead");
            return CertificateId.of(first);
        } catch (IOException e) {
            throw new UsageException("--file: " + e.getMessage());
        }
    }
}
