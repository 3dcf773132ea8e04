package io.dotkv.net;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whom a certificate identifies: its URI name {@code spiffe://CLUSTER/node/NAME} or {@code spiffe://CLUSTER/user/NAME}.
 */
public record CertificateName(String cluster, boolean isNode, String name) {
    private static final int URI = 6;
    private static final Pattern FORM =
            Pattern.compile("spiffe://([a-z0-9][a-z0-9.-]{0,62})/(node|user)/([A-Za-z0-9][A-Za-z0-9._@-]{0,62})");

    /** Refuses names that a certificate cannot carry with an {@link IllegalArgumentException}. */
    public static CertificateName of(String cluster, boolean isNode, String name) {
        return parse(new CertificateName(cluster, isNode, name).uri())
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "a name in a certificate has 1 to 63 letters, digits, dots and hyphens; that of a cluster is lowercase"));
    }

    /** Empty unless the certificate has exactly one such name. */
    public static Optional<CertificateName> of(X509Certificate certificate) {
        List<String> uris = alternativeNames(certificate, type -> type == URI);
        return uris.size() == 1 ? parse(uris.get(0)) : Optional.empty();
    }

    private static Optional<CertificateName> parse(String uri) {
        Matcher parts = FORM.matcher(uri);
        return parts.matches()
                ? Optional.of(new CertificateName(parts.group(1), parts.group(2).equals("node"), parts.group(3)))
                : Optional.empty();
    }

    /** The host names and IP addresses of a certificate. */
    public static List<String> hostsOf(X509Certificate certificate) {
        return alternativeNames(certificate, type -> type != URI);
    }

    /** The serial number, as the access policy has it. */
    public static String serialOf(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16);
    }

    private static List<String> alternativeNames(X509Certificate certificate, IntPredicate type) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(each -> type.test((Integer) each.get(0)))
                            .map(each -> String.valueOf(each.get(1)))
                            .toList();
        } catch (CertificateParsingException malformed) {
            return List.of();
        }
    }

    public String uri() {
        return "spiffe://" + cluster + (isNode ? "/node/" : "/user/") + name;
    }

    @Override
    public String toString() {
        return (isNode ? "node " : "user ") + name + " of cluster " + cluster;
    }
}
