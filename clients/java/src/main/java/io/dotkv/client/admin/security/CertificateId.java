package io.dotkv.client.admin.security;

import java.math.BigInteger;
import java.security.cert.X509Certificate;
import javax.security.auth.x500.X500Principal;

/**
 * Names a certificate (RFC 5280, 4.1.2.2). {@link #of(String, String)} makes one of what a person has typed.
 *
 * @param serial its serial number, in lowercase hexadecimal without leading zeros
 * @param issuer the distinguished name of its issuer, as in RFC 4514; empty for any issuer
 */
public record CertificateId(String serial, String issuer) {
    private static final int MAX_ISSUER_CHARACTERS = 1024;

    /** The id of a certificate. */
    public static CertificateId of(X509Certificate certificate) {
        return of(
                certificate.getSerialNumber().toString(16),
                certificate.getIssuerX500Principal().getName());
    }

    /**
     * The id as nodes write it.
     *
     * @param serial hexadecimal digits in any case, with or without colons
     * @param issuer a distinguished name; empty for any issuer
     * @throws IllegalArgumentException if one of them is malformed
     */
    public static CertificateId of(String serial, String issuer) {
        String digits = serial.replace(":", "");
        if (!digits.matches("\\p{XDigit}{1,42}")) {
            throw new IllegalArgumentException("a serial number has 1 to 42 hexadecimal digits");
        }
        return new CertificateId(new BigInteger(digits, 16).toString(16), normalized(issuer));
    }

    private static String normalized(String issuer) {
        try {
            if (issuer.length() <= MAX_ISSUER_CHARACTERS) {
                // Twice, since each node must be able to parse the result.
                return new X500Principal(new X500Principal(issuer).getName()).getName();
            }
        } catch (IllegalArgumentException malformed) {
            // Refused below.
        }
        throw new IllegalArgumentException("an issuer is a distinguished name, as dotkv cert show prints it");
    }

    /** The same serial number of any issuer. */
    public CertificateId ofAnyIssuer() {
        return new CertificateId(serial, "");
    }

    /** Whether this is its issuer, regardless of case and spaces. */
    public boolean hasIssuer(String name) {
        return issuer.equals(name) || new X500Principal(issuer).equals(new X500Principal(name));
    }

    /** Whether a revocation of this id refuses the other. */
    boolean covers(CertificateId other) {
        return serial.equals(other.serial) && (issuer.isEmpty() || hasIssuer(other.issuer));
    }
}
