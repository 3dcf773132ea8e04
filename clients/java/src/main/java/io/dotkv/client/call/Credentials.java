package io.dotkv.client.call;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whom a client trusts, and how it proves who it is. Immutable. Files are read when the client is built, and again when
 * they change; while they are missing or half written, the former ones stay in use.
 */
public final class Credentials {
    /** No TLS and no user. */
    public static final Credentials NONE = new Credentials(null, List.of(), "", null, false);

    private final @Nullable Path folder;
    private final List<X509Certificate> authorities;
    private final String secret;
    private final @Nullable Path secretFile;
    private final boolean isPassword;

    private Credentials(
            @Nullable Path folder,
            List<X509Certificate> authorities,
            String secret,
            @Nullable Path secretFile,
            boolean isPassword) {
        this.folder = folder;
        this.authorities = authorities;
        this.secret = secret;
        this.secretFile = secretFile;
        this.isPassword = isPassword;
    }

    /** TLS with the {@code ca.crt} of a folder, and its {@code tls.crt} and {@code tls.key} if it has them. */
    public static Credentials certificates(Path folder) {
        return new Credentials(folder, List.of(), "", null, false);
    }

    /** TLS with these authorities, and without a certificate of the client's own. */
    public static Credentials trusting(List<X509Certificate> authorities) {
        if (authorities.isEmpty()) {
            throw new IllegalArgumentException("TLS needs the certificate of an authority");
        }
        return new Credentials(null, List.copyOf(authorities), "", null, false);
    }

    /** With a token or JWT. */
    public Credentials withToken(String token) {
        if (!token.strip().matches("[!-~]+")) {
            throw new IllegalArgumentException("a token is one word of ASCII characters");
        }
        requireTls();
        return new Credentials(folder, authorities, token.strip(), null, false);
    }

    /** With the token or JWT in a file, which may be renewed. */
    public Credentials withTokenFile(Path file) {
        requireTls();
        return new Credentials(folder, authorities, "", file, false);
    }

    /** With the password of the nodes, in place of a token. Without TLS, it can be read on the network. */
    public Credentials withPassword(String password) {
        if (password.isBlank()) {
            throw new IllegalArgumentException("a password is not empty");
        }
        return new Credentials(folder, authorities, password.strip(), null, true);
    }

    /** The same with the password in the first line of a file, which may change. */
    public Credentials withPasswordFile(Path file) {
        return new Credentials(folder, authorities, "", file, true);
    }

    private void requireTls() {
        if (!hasTls()) {
            throw new IllegalArgumentException("a token is sent over TLS only; begin with certificates(folder)");
        }
    }

    public boolean hasTls() {
        return folder != null || !authorities.isEmpty();
    }

    public Optional<Path> folder() {
        return Optional.ofNullable(folder);
    }

    public List<X509Certificate> authorities() {
        return authorities;
    }

    public Optional<String> token() {
        return Optional.of(secret).filter(text -> !isPassword && !text.isEmpty());
    }

    public Optional<Path> tokenFile() {
        return Optional.ofNullable(isPassword ? null : secretFile);
    }

    public Optional<String> password() {
        return Optional.of(secret).filter(text -> isPassword && !text.isEmpty());
    }

    public Optional<Path> passwordFile() {
        return Optional.ofNullable(isPassword ? secretFile : null);
    }
}
