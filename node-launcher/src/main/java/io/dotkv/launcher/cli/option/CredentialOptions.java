package io.dotkv.launcher.cli.option;

import static io.dotkv.launcher.cli.format.UsageException.refuse;

import io.dotkv.launcher.cli.format.UsageException;
import io.dotkv.launcher.client.Credentials;
import io.dotkv.launcher.tls.PemFiles;
import io.dotkv.launcher.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options for TLS and authentication. No option takes a secret, since other users can list the arguments of a
 * process.
 */
public final class CredentialOptions {
    @Option(
            names = "--certs",
            paramLabel = "FOLDER",
            defaultValue = "${env:DOTKV_CERTS}",
            description =
                    "Use TLS, with ca.crt and optionally tls.crt and tls.key of this folder; also read from DOTKV_CERTS.")
    private @Nullable Path certs;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            defaultValue = "${env:DOTKV_TOKEN_FILE}",
            description =
                    "File with a token or JWT; also read from DOTKV_TOKEN_FILE. DOTKV_TOKEN takes the token itself.")
    private @Nullable Path tokenFile;

    private @Nullable String token;

    /** The folder of the certificates, or a usage error. */
    public Path folder() {
        refuse(certs == null, "this command needs --certs");
        return Objects.requireNonNull(certs);
    }

    /** Empty for none. The file is read once, since it may be a pipe. */
    public String token() {
        try {
            if (token == null) {
                token = (tokenFile == null ? System.getenv().getOrDefault("DOTKV_TOKEN", "") : PemFiles.read(tokenFile))
                        .strip();
            }
        } catch (IOException e) {
            throw new UsageException("--token-file: " + e.getMessage());
        }
        refuse(tokenFile != null && token.isEmpty(), "the token file " + tokenFile + " is empty");
        refuse(
                !token.matches("[!-~]*"),
                Objects.requireNonNullElse(tokenFile, "DOTKV_TOKEN")
                        + " has no token, which is one word of ASCII characters");
        return token;
    }

    /** Reads the files; a usage error if they are not valid. */
    public Credentials read() {
        refuse(
                certs == null && !token().isEmpty(),
                "a token is sent over TLS only; add --certs with the folder of ca.crt");
        try {
            return certs == null ? Credentials.NONE : Credentials.of(TlsFiles.read(certs), token());
        } catch (IOException e) {
            throw new UsageException("--certs: " + e.getMessage());
        }
    }
}
