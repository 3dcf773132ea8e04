package io.dotkv.client.admin.security;

import java.util.List;
import java.util.Optional;

/**
 * A user, with the databases of its roles.
 *
 * @param name its name
 * @param grants all its roles
 * @param limits its limits; empty if none were ever set
 */
public record UserGrants(String name, List<DatabaseGrant> grants, Optional<SecurityPolicy.Limits> limits) {}
