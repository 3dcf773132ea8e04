package io.dotkv.client.admin.security;

import java.util.List;

/**
 * Whom a node takes this client for, with the databases of its roles.
 *
 * @param name {@code user NAME}, {@code node NAME} or {@code anonymous}
 * @param grants all roles of a user
 */
public record CallerGrants(String name, List<DatabaseGrant> grants) {}
