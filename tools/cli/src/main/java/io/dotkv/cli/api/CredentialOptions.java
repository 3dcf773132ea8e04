package io.dotkv.cli.api;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.call.Credentials;
import io.dotkv.net.PemReader;
import java.io.IOException;
import java.nio.file.Files;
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
                    "File with a token or JWT, which may be renewed meanwhile; also read from DOTKV_TOKEN_FILE. DOTKV_TOKEN takes the token itself.")
    private @Nullable Path tokenFile;

    private @Nullable String token;

    /** Credentials of these files, whatever the variables say. */
    public static CredentialOptions of(@Nullable Path certs, @Nullable Path tokenFile) {
        CredentialOptions credentials = new CredentialOptions();
        credentials.certs = certs;
        credentials.tokenFile = tokenFile;
        credentials.token = tokenFile == null ? "" : null;
        return credentials;
    }

    public boolean hasCerts() {
        return certs != null;
    }

    public void useCertsOf(CredentialOptions other) {
        certs = other.certs;
    }

    public void useTokenOf(CredentialOptions other) {
        tokenFile = other.tokenFile;
        token = other.token;
    }

    /** The folder of the certificates, or a usage error. */
    public Path folder() {
        refuse(certs == null, "this command needs --certs");
        return Objects.requireNonNull(certs);
    }

    /** The token at the start of the command; empty for none. */
    public String token() {
        if (token == null) {
            try {
                token = tokenFile == null
                        ? checked(System.getenv().getOrDefault("DOTKV_TOKEN", ""), "DOTKV_TOKEN")
                        : tokenIn(tokenFile);
            } catch (IOException e) {
                throw new UsageException((tokenFile == null ? "" : "--token-file: ") + e.getMessage());
            }
        }
        return token;
    }

    private static String tokenIn(Path file) throws IOException {
        String text = checked(PemReader.read(file), file.toString());
        if (text.isEmpty()) {
            throw new IOException("the token file " + file + " is empty");
        }
        return text;
    }

    private static String checked(String text, String source) throws IOException {
        if (!text.strip().matches("[!-~]*")) {
            throw new IOException(source + " has no token, which is one word of ASCII characters");
        }
        return text.strip();
    }

    /** Credentials that follow their files; a usage error if the token is not valid now. */
    public Credentials get() {
        String first = token();
        refuse(
                certs == null && !first.isEmpty(),
                "a token is sent over TLS only; add --certs with the folder of ca.crt");
        Credentials tls = certs == null ? Credentials.NONE : Credentials.certificates(certs);
        if (first.isEmpty()) {
            return tls;
        }
        // A pipe can be read only once.
        return tokenFile != null && Files.isRegularFile(tokenFile)
                ? tls.withTokenFile(tokenFile)
                : tls.withToken(first);
    }
}
