package io.dotkv.tls;

import com.google.common.base.Ascii;
import com.google.common.hash.Hashing;
import io.dotkv.proto.security.v1.Token;
import java.nio.charset.StandardCharsets;

/** Hashes the secrets of access tokens. A secret has 256 random bits, so a fast hash without salt protects it. */
public final class Secrets {
    /** The beginning of each secret that the client library makes. */
    public static final String PREFIX = "dotkv_";

    private static final int ID_DIGITS = 16;

    private Secrets() {}

    /** The SHA-256, in hexadecimal. */
    public static String hash(String secret) {
        return Hashing.sha256().hashString(secret, StandardCharsets.UTF_8).toString();
    }

    /** The public name of the token with this hash. */
    public static String id(String hash) {
        return Ascii.truncate(hash, ID_DIGITS, "");
    }

    public static boolean isExpired(Token token, long wallMillis) {
        return token.hasExpiresAt() && token.getExpiresAt().getSeconds() <= wallMillis / 1000;
    }
}
