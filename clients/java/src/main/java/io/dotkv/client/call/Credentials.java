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
    public static final Credentials NONE = new Credentials(null, List.of(), "", null);

    private final @Nullable Path folder;
    private final List<X509Certificate> authorities;
    private final String token;
    private final @Nullable Path tokenFile;

    private Credentials(
            @Nullable Path folder, List<X509Certificate> authorities, String token, @Nullable Path tokenFile) {
        this.folder = folder;
        this.authorities = authorities;
        this.token = token;
        this.tokenFile = tokenFile;
    }

    /** TLS with the {@code ca.crt} of a folder, and its {@code tls.crt} and {@code tls.key} if it has them. */
    public static Credentials certificates(Path folder) {
        return new Credentials(folder, List.of(), "", null);
    }

    /** TLS with these authorities, and without a certificate of the client's own. */
    public static Credentials trusting(List<X509Certificate> authorities) {
        if (authorities.isEmpty()) {
            throw new IllegalArgumentException("TLS needs the certificate of an authority");
        }
        return new Credentials(null, List.copyOf(authorities), "", null);
    }

    /** With a token or JWT. */
    public Credentials withToken(String token) {
        if (!token.strip().matches("[!-~]+")) {
            throw new IllegalArgumentException("a token is one word of ASCII characters");
        }
        requireTls();
        return new Credentials(folder, authorities, token.strip(), null);
    }

    /** With the token or JWT in a file, which may be renewed. */
    public Credentials withTokenFile(Path file) {
        requireTls();
        return new Credentials(folder, authorities, "", file);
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
        return Optional.of(token).filter(text -> !text.isEmpty());
    }

    public Optional<Path> tokenFile() {
        return Optional.ofNullable(tokenFile);
    }
}
