package io.dotkv.security;

import io.dotkv.proto.security.v1.Policy;
import io.dotkv.proto.security.v1.User;

/**
 * The grants as a caller gets them. A caller that does not know the databases of a grant would take it for a grant in
 * all databases, and might grant or restore it as such. So its role is in a field that such a caller does not know.
 */
final class ShownGrants {
    private ShownGrants() {}

    static Policy.Builder of(Policy policy) {
        return policy.toBuilder()
                .clearUsers()
                .addAllUsers(policy.getUsersList().stream().map(ShownGrants::of).toList());
    }

    static User of(User user) {
        User.Builder shown = user.toBuilder().clearGrants();
        user.getGrantsList()
                .forEach(grant -> shown.addGrants(
                        grant.getDatabasesCount() == 0
                                ? grant
                                : grant.toBuilder()
                                        .clearRole()
                                        .setRoleInDatabases(grant.getRole())
                                        .build()));
        return shown.build();
    }
}
