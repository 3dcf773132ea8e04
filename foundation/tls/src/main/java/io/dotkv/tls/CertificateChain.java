package io.dotkv.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certificates on which the identity of one side of a connection rests. A resumed session skips the checks of the
 * handshake, so revocation and expiry are checked on this. Immutable.
 *
 * @param presented what that side has sent, its own certificate first; empty for none
 * @param fromRoots the intermediate issuers of those in {@code ca.crt}, which it need not send
 * @param wasExpired whether a full handshake would have refused it
 * @param expiresAt when the next of the presented certificates expires
 */
public record CertificateChain(
        List<X509Certificate> presented, List<X509Certificate> fromRoots, boolean wasExpired, Instant expiresAt) {
    /** That of a client without a certificate. */
    public static final CertificateChain NONE = new CertificateChain(List.of(), List.of(), false, Instant.MAX);

    static CertificateChain of(List<X509Certificate> presented, TlsFiles trusted) {
        Instant now = Instant.now();
        List<Instant> ends = presented.stream()
                .map(each -> each.getNotAfter().toInstant())
                .filter(now::isBefore)
                .toList();
        return new CertificateChain(
                presented,
                issuersOf(presented, trusted.roots()),
                // A chain may carry an expired certificate that it does not need.
                ends.size() < presented.size() && !trusted.trusts(presented),
                ends.stream().min(Comparator.naturalOrder()).orElse(Instant.MAX));
    }

    private static List<X509Certificate> issuersOf(List<X509Certificate> presented, List<X509Certificate> roots) {
        List<X509Certificate> path = new ArrayList<>(presented);
        for (int index = 0; index < path.size(); index++) {
            for (X509Certificate candidate : roots) {
                if (!isRoot(candidate) && !path.contains(candidate) && hasIssued(candidate, path.get(index))) {
                    path.add(candidate);
                }
            }
        }
        return List.copyOf(path.subList(presented.size(), path.size()));
    }

    /** Whether it names itself as its issuer. */
    public static boolean isRoot(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    /** The name does not suffice: an authority may keep it when it gets a new key. */
    private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }

    /** Whether it has expired, before the handshake or since. */
    public boolean isExpired() {
        return wasExpired || Instant.now().isAfter(expiresAt);
    }

    /** The own certificate first. */
    public Stream<X509Certificate> all() {
        return Stream.concat(presented.stream(), fromRoots.stream());
    }

    /** Without the own certificate. */
    public CertificateChain issuers() {
        return new CertificateChain(presented.stream().skip(1).toList(), fromRoots, wasExpired, expiresAt);
    }
}
