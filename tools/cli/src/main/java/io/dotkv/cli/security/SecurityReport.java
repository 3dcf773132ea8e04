package io.dotkv.cli.security;

import com.google.common.collect.Maps;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Fields;
import io.dotkv.client.admin.security.SecurityStatus;
import io.dotkv.tls.TlsFiles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Says how the members of a cluster are protected. */
public record SecurityReport(SecurityStatus status) {
    /** Sentences on insecure nodes, on JWTs, and on certificates that expire soon. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        List<String> open = status.where(report -> report.protection() == SecurityStatus.Protection.INSECURE);
        if (!open.isEmpty()) {
            warnings.add("INSECURE: everybody who reaches " + String.join(", ", open)
                    + " can read, change and delete all data (--insecure).");
        }
        List<String> sharing = status.where(SecurityStatus.Report::jwtNamesAnyUser);
        if (!sharing.isEmpty()) {
            warnings.add("WARNING: a JWT can name any user, also an admin, on " + String.join(", ", sharing)
                    + ". Set --jwt-user-prefix.");
        }
        Instant soon = Instant.now().plus(TlsFiles.WARNING);
        List<String> expiring = status.where(
                report -> report.certificateExpiresAt().filter(soon::isAfter).isPresent());
        if (!expiring.isEmpty()) {
            warnings.add("WARNING: certificates expire within " + TlsFiles.WARNING.toDays() + " days on "
                    + String.join(", ", expiring) + ". Renew them.");
        }
        return warnings;
    }

    /** A sentence, if a node has a certificate. */
    public Optional<String> firstExpiry() {
        return status.answers().values().stream()
                .flatMap(report -> report.certificateExpiresAt().stream())
                .min(Comparator.naturalOrder())
                .map(time -> "The first certificate of a node expires at " + time + ".");
    }

    /** By node. */
    public Map<String, Fields> json() {
        return Maps.transformValues(status.answers(), SecurityJson::of);
    }

    Table table() {
        Table table = new Table().row("NODE", "PROTECTION", "POLICY", "CERTIFICATE", "EXPIRES");
        for (String node : status.processes()) {
            SecurityStatus.Report report = status.answers().get(node);
            if (report == null) {
                table.row(node, "no answer", "-", "-", "-");
            } else {
                table.row(
                        node,
                        report.protection().name().toLowerCase(Locale.ROOT),
                        Long.toString(report.policyRevision()),
                        report.certificateExpiresAt().isPresent() ? report.certificateSerial() : "-",
                        report.certificateExpiresAt().map(Instant::toString).orElse("-"));
            }
        }
        return table;
    }
}
