package io.dotkv.cli.security;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.base.Strings;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.admin.security.DatabaseGrant;
import io.dotkv.client.admin.security.RoleGrant.Role;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name a role of a user. */
final class RoleArguments {
    @Parameters(index = "0", paramLabel = "USER", description = "The name of the user.")
    private String user = "";

    @Parameters(index = "1", paramLabel = "ROLE", description = "admin, operate, read, write or read-write.")
    private String role = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "For read, write and read-write: the beginning of the keys; '' for all keys.")
    private @Nullable String prefix;

    @Option(
            names = "--databases",
            paramLabel = "N",
            split = ",",
            description = "For read, write and read-write: the Redis databases of the keys. Default: all.")
    private List<Integer> databases = new ArrayList<>();

    String user() {
        return user;
    }

    /** The role, or a usage error. */
    DatabaseGrant grant() {
        Role named = EnumSet.range(Role.READ, Role.ADMIN).stream()
                .filter(each -> name(each).equals(role))
                .findFirst()
                .orElseThrow(() -> new UsageException(
                        "ROLE is one of: admin, operate, read, write, read-write; not '" + role + "'"));
        refuse(hasPrefix(named) && prefix == null, "the role " + role + " needs a prefix; write '' for all keys");
        return new DatabaseGrant(named, Strings.nullToEmpty(prefix), databases);
    }

    private static boolean hasPrefix(Role role) {
        return role != Role.ADMIN && role != Role.OPERATE;
    }

    private static String name(Role role) {
        return role.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String text(List<DatabaseGrant> grants) {
        return grants.isEmpty()
                ? "-"
                : grants.stream()
                        .map(grant -> name(grant.role())
                                + (hasPrefix(grant.role()) ? " '" + DisplayText.line(grant.prefix()) + "'" : "")
                                + (grant.databases().isEmpty() ? "" : " in databases " + grant.databases()))
                        .collect(Collectors.joining(", "));
    }
}
