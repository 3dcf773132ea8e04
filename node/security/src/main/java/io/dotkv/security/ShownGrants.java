package io.dotkv.security;

import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.User;

/**
 * The grants as a caller gets them. A caller that does not know the databases of a grant would take it for a grant in
 * all databases, and might grant or restore it as such. So that caller gets it without its role, which no node grants.
 */
final class ShownGrants {
    private ShownGrants() {}

    static Policy.Builder of(Policy policy, boolean knowsDatabases) {
        return policy.toBuilder()
                .clearUsers()
                .addAllUsers(policy.getUsersList().stream()
                        .map(user -> of(user, knowsDatabases))
                        .toList());
    }

    static User of(User user, boolean knowsDatabases) {
        if (knowsDatabases) {
            return user;
        }
        User.Builder shown = user.toBuilder().clearGrants();
        user.getGrantsList()
                .forEach(grant -> shown.addGrants(
                        grant.getDatabasesCount() == 0
                                ? grant
                                : grant.toBuilder().clearRole().build()));
        return shown.build();
    }
}
