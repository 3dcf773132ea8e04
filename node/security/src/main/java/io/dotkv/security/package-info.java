/**
 * Authentication, authorization, limits of users and the audit log of a node. {@link io.dotkv.security.NodeSecurity}
 * puts them together. The {@code Authenticator} finds the {@code Caller} of a {@code Login}. {@code AuthorizedApi},
 * {@code RateLimitedApi} and {@code AuditedApi} wrap the client API, for all protocols. Each gRPC call is a
 * {@code GuardedCall}, with its line in the {@code AccessTable}.
 */
@NullMarked
package io.dotkv.security;

import org.jspecify.annotations.NullMarked;
