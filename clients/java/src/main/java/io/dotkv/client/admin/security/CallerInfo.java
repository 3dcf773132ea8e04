package io.dotkv.client.admin.security;

import java.util.List;

/**
 * Whom a node takes this client for.
 *
 * @param name {@code user NAME}, {@code node NAME} or {@code anonymous}
 * @param grants the roles of a user
 */
public record CallerInfo(String name, List<RoleGrant> grants) {}
