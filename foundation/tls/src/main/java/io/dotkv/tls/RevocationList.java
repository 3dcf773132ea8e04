package io.dotkv.tls;

import static io.dotkv.tls.DeniedException.require;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import io.dotkv.net.CertificateName;
import io.dotkv.proto.security.v1.CertificateId;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.PolicyOrBuilder;
import io.dotkv.proto.security.v1.Revocation;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The revocations of a policy, and their changes. Immutable.
 *
 * <p>The serial number of each revocation is also in {@code revoked_certificates}. A node that knows only that field
 * refuses it for all issuers, and never accepts a revoked certificate that is presented to it.
 */
public final class RevocationList {
    private static final int MAX_ISSUER_CHARACTERS = 1024;

    private final ImmutableListMultimap<String, Revocation> bySerial;

    public RevocationList(PolicyOrBuilder policy) {
        Set<String> described =
                policy.getRevocationsList().stream().map(Revocation::getSerial).collect(Collectors.toSet());
        Stream<Revocation> bare = policy.getRevokedCertificatesList().stream()
                .filter(serial -> !described.contains(serial))
                .map(RevocationList::bare);
        bySerial = Multimaps.index(
                Stream.concat(bare, policy.getRevocationsList().stream()).iterator(), Revocation::getSerial);
    }

    /** What a serial number without a record stands for. */
    private static Revocation bare(String serial) {
        return Revocation.newBuilder().setSerial(serial).setPresentedOnly(true).build();
    }

    public List<Revocation> all() {
        return bySerial.values().asList();
    }

    /** Whether a certificate or one of its issuers is revoked. */
    public boolean refuses(CertificateChain chain) {
        return !bySerial.isEmpty()
                && (chain.presented().stream().anyMatch(each -> refuses(each, true))
                        || chain.fromRoots().stream().anyMatch(each -> refuses(each, false)));
    }

    private boolean refuses(X509Certificate certificate, boolean isPresented) {
        return bySerial.get(CertificateName.serialOf(certificate)).stream()
                .anyMatch(revocation -> (isPresented || !revocation.getPresentedOnly())
                        && (revocation.getIssuer().isEmpty()
                                || isSameIssuer(
                                        revocation.getIssuer(),
                                        idOf(certificate).getIssuer())));
    }

    public static CertificateId idOf(X509Certificate certificate) {
        return CertificateId.newBuilder()
                .setSerial(CertificateName.serialOf(certificate))
                .setIssuer(certificate.getIssuerX500Principal().getName())
                .build();
    }

    /**
     * Regardless of case and spaces. Both are parsed from text, so the string types of their encodings do not count.
     */
    public static boolean isSameIssuer(String one, String other) {
        return one.equals(other) || new X500Principal(one).equals(new X500Principal(other));
    }

    /** As a policy has it, or a {@link DeniedException}. */
    public static CertificateId normalized(CertificateId id) {
        String digits = id.getSerial().replace(":", "");
        require(digits.matches("\\p{XDigit}{1,42}"), "a serial number has 1 to 42 hexadecimal digits");
        return CertificateId.newBuilder()
                .setSerial(new BigInteger(digits, 16).toString(16))
                .setIssuer(issuer(id.getIssuer()))
                .build();
    }

    private static String issuer(String text) {
        try {
            if (text.length() <= MAX_ISSUER_CHARACTERS) {
                // Twice, since each node must be able to parse the result.
                return new X500Principal(new X500Principal(text).getName()).getName();
            }
        } catch (IllegalArgumentException malformed) {
            // Refused below.
        }
        throw DeniedException.invalidChange("an issuer is a distinguished name, as dotkv cert show prints it");
    }

    /** Adds a revocation; without an issuer, for any issuer. */
    public static void revoke(Policy.Builder policy, CertificateId wanted) {
        CertificateId id = normalized(wanted);
        if (!policy.getRevokedCertificatesList().contains(id.getSerial())) {
            policy.addRevokedCertificates(id.getSerial());
        } else if (!isDescribed(policy, id.getSerial())) {
            policy.addRevocations(bare(id.getSerial()));
        }
        if (policy.getRevocationsList().stream().noneMatch(each -> isOf(each, id) && !each.getPresentedOnly())) {
            policy.addRevocations(
                    Revocation.newBuilder().setSerial(id.getSerial()).setIssuer(id.getIssuer()));
        }
    }

    /** Takes a revocation back. Others with its serial number stay. */
    public static void unrevoke(Policy.Builder policy, CertificateId wanted) {
        CertificateId id = normalized(wanted);
        require(
                new RevocationList(policy).all().stream().anyMatch(each -> isOf(each, id)),
                "no revocation has exactly this serial number and issuer; see dotkv cert revoked");
        List<Revocation> others = policy.getRevocationsList().stream()
                .filter(each -> !isOf(each, id))
                .toList();
        policy.clearRevocations().addAllRevocations(others);
        if (!isDescribed(policy, id.getSerial())) {
            List<String> serials = policy.getRevokedCertificatesList().stream()
                    .filter(serial -> !serial.equals(id.getSerial()))
                    .toList();
            policy.clearRevokedCertificates().addAllRevokedCertificates(serials);
        }
    }

    private static boolean isDescribed(Policy.Builder policy, String serial) {
        return policy.getRevocationsList().stream()
                .anyMatch(each -> each.getSerial().equals(serial));
    }

    private static boolean isOf(Revocation revocation, CertificateId id) {
        return revocation.getSerial().equals(id.getSerial()) && isSameIssuer(revocation.getIssuer(), id.getIssuer());
    }
}
