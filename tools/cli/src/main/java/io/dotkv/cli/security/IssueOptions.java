package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.net.CertificateName;
import io.dotkv.net.PemReader;
import io.dotkv.tls.CertificateAuthority;
import io.dotkv.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for issuing a certificate. */
final class IssueOptions {
    private static final int MAX_DAYS = 36_500;

    @Option(names = "--ca", required = true, paramLabel = "FOLDER", description = "The folder of dotkv cert create-ca.")
    private Path folder = Path.of("");

    @Option(
            names = "--out",
            required = true,
            paramLabel = "FOLDER",
            description = "Folder for ca.crt, tls.crt and tls.key. A certificate in it is replaced.")
    private Path out = Path.of("");

    @Option(names = "--days", paramLabel = "DAYS", description = "How long it is valid. Default: ${DEFAULT-VALUE}.")
    private int days = 365;

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description = "The name of the cluster. Default: the organization in the certificate of the authority.")
    private @Nullable String cluster;

    static Duration validity(int days) {
        refuse(days < 1 || days > MAX_DAYS, "--days takes 1 to " + MAX_DAYS);
        return Duration.ofDays(days);
    }

    /** Writes a new key with its certificate; their folder. */
    Path issue(boolean isNode, String name, List<String> hosts) throws IOException {
        CertificateAuthority authority = new CertificateAuthority(folder);
        refuse(
                cluster == null && authority.cluster().isEmpty(),
                "the authority in " + folder + " names no cluster; add --cluster NAME");
        CertificateName subject =
                CertificateName.of(Objects.requireNonNullElse(cluster, authority.cluster()), isNode, name);
        refuse(
                Files.exists(out.resolve(CertificateAuthority.KEY)),
                out + " has the key of an authority; choose another --out");
        Path before = out.resolve(TlsFiles.CERTIFICATE);
        refuse(
                Files.exists(before)
                        && !CertificateName.of(PemReader.certificates(before).getFirst())
                                .equals(Optional.of(subject)),
                out + " has the certificate of another name; choose another --out");
        KeyPair key = CertificateAuthority.newKey();
        TlsFiles.write(
                out,
                PemReader.read(folder.resolve(TlsFiles.ROOTS)),
                authority.issue(subject, hosts, key.getPublic(), validity(days)),
                key.getPrivate());
        return out;
    }
}
