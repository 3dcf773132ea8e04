package io.dotkv.client.admin.security;

import java.util.List;

/**
 * A role of a user, with the databases in which it holds.
 *
 * @param role what the user may do
 * @param prefix for the roles on keys: their beginning, empty for all keys. Empty for the other roles.
 * @param databases for the roles on keys: the numbers of their databases, empty for all databases
 */
public record DatabaseGrant(RoleGrant.Role role, String prefix, List<Integer> databases) {
    /** Puts the databases in order. */
    public DatabaseGrant {
        databases = databases.stream().distinct().sorted().toList();
    }

    static DatabaseGrant inAll(RoleGrant grant) {
        return new DatabaseGrant(grant.role(), grant.prefix(), List.of());
    }

    /** Whether it holds only in the databases that it names. */
    public boolean isRestricted() {
        return !databases.isEmpty();
    }

    /** A restricted grant becomes one of the role {@code UNKNOWN}, so that nobody takes it for a wider one. */
    public RoleGrant toRoleGrant() {
        return new RoleGrant(isRestricted() ? RoleGrant.Role.UNKNOWN : role, prefix);
    }
}
