package io.dotkv.cli.api;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.client.call.Credentials;
import io.dotkv.net.Passwords;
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

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            defaultValue = "${env:DOTKV_PASSWORD_FILE}",
            description =
                    "File whose first line is the password of the nodes; also read from DOTKV_PASSWORD_FILE. DOTKV_PASSWORD takes the password itself. A token goes before it.")
    private @Nullable Path passwordFile;

    private @Nullable String token;
    private @Nullable String password;

    /** Credentials of these files, whatever the variables say. */
    public static CredentialOptions of(@Nullable Path certs, @Nullable Path tokenFile, @Nullable Path passwordFile) {
        CredentialOptions credentials = new CredentialOptions();
        credentials.certs = certs;
        credentials.tokenFile = tokenFile;
        credentials.token = tokenFile == null ? "" : null;
        credentials.passwordFile = passwordFile;
        credentials.password = passwordFile == null ? "" : null;
        return credentials;
    }

    public boolean hasCerts() {
        return certs != null;
    }

    public void useCertsOf(CredentialOptions other) {
        certs = other.certs;
    }

    public boolean hasPasswordFile() {
        return passwordFile != null;
    }

    /** Takes the token and the password. */
    public void useSecretsOf(CredentialOptions other) {
        passwordFile = other.passwordFile;
        password = other.password;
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

    /** The password at the start of the command; empty for none. */
    private String password() {
        if (password == null) {
            String variable = System.getenv().getOrDefault("DOTKV_PASSWORD", "");
            // Not named, since it may be a password that was given by mistake.
            refuse(
                    passwordFile != null && Files.notExists(passwordFile),
                    "--password-file must name a file that exists");
            try {
                password = passwordFile != null
                        ? Passwords.in(passwordFile).getFirst()
                        : variable.isEmpty()
                                ? ""
                                : Passwords.in(variable, "DOTKV_PASSWORD").getFirst();
            } catch (IOException e) {
                throw new UsageException((passwordFile == null ? "" : "--password-file: ") + e.getMessage());
            }
        }
        return password;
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
        if (first.isEmpty() && password().isEmpty()) {
            return tls;
        }
        // A pipe can be read only once.
        if (first.isEmpty()) {
            return passwordFile != null && Files.isRegularFile(passwordFile)
                    ? tls.withPasswordFile(passwordFile)
                    : tls.withPassword(password());
        }
        return tokenFile != null && Files.isRegularFile(tokenFile)
                ? tls.withTokenFile(tokenFile)
                : tls.withToken(first);
    }
}
