package io.dotkv.client.admin.security;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * How the members of a cluster are protected.
 *
 * @param processes the names of all members, and {@code NAME/storage} and {@code NAME/gossip} for their layers that run
 *     in processes of their own; in order
 * @param answers of those that have answered, by name
 */
public record SecurityStatus(List<String> processes, SortedMap<String, Report> answers) {
    /** The processes that have answered so. */
    public List<String> where(Predicate<Report> condition) {
        return processes.stream()
                .filter(name -> answers.containsKey(name) && condition.test(answers.get(name)))
                .toList();
    }

    /** The processes that have not answered so, or not at all. */
    public List<String> whereNot(Predicate<Report> condition) {
        Set<String> meeting = Set.copyOf(where(condition));
        return processes.stream().filter(name -> !meeting.contains(name)).toList();
    }

    /**
     * The processes that a revocation can cut off. Unless all have told their chain, some may compare serial numbers
     * alone, so that the issuer does not count.
     */
    public List<String> cutOffBy(CertificateId id) {
        CertificateId revoked = whereNot(Report::hasChain).isEmpty() ? id : id.ofAnyIssuer();
        return where(report -> report.uses(revoked));
    }

    /**
     * How one process is protected.
     *
     * @param protection what it requires of callers
     * @param certificateExpiresAt when its certificate or one of the issuers expires; empty without TLS
     * @param certificateSerial the serial number of its certificate; empty without TLS
     * @param policyRevision the revision of the policy that it applies
     * @param certificateChain its certificate and the intermediate issuers. Empty without TLS, and from a node that
     *     compares serial numbers alone.
     * @param jwtNamesAnyUser whether the subject of a JWT can name any user there, also an admin
     */
    public record Report(
            Protection protection,
            Optional<Instant> certificateExpiresAt,
            String certificateSerial,
            long policyRevision,
            List<CertificateId> certificateChain,
            boolean jwtNamesAnyUser) {
        /** Whether it has told its chain. */
        public boolean hasChain() {
            return !certificateChain.isEmpty();
        }

        /** Whether this is its certificate, or that of one of its issuers. */
        public boolean uses(CertificateId id) {
            return hasChain() ? certificateChain.stream().anyMatch(id::covers) : certificateSerial.equals(id.serial());
        }
    }

    /** What a process requires of callers. */
    public enum Protection {
        /** Nothing, and only its own machine reaches it. */
        LOOPBACK,
        /** Nothing, because of {@code --insecure}. */
        INSECURE,
        /** TLS and credentials. */
        ENFORCED,
        /** A protection that this library does not know. */
        UNKNOWN,
        /** A password or other credentials, but no TLS. */
        PASSWORD
    }
}
