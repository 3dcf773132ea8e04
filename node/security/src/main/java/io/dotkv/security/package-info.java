/**
 * Authentication, authorization, limits of users and the audit log of a node.
 * {@link io.dotkv.security.NodeSecurity} puts them together. Each call is a {@code GuardedCall}: the
 * {@code Authenticator} finds its {@code Caller}, and the {@code AccessTable} says what that needs.
 */
@NullMarked
package io.dotkv.security;

import org.jspecify.annotations.NullMarked;
