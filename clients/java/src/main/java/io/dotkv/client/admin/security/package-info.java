/** Users, roles, tokens and certificates. Start at {@link io.dotkv.client.admin.security.SecurityAdmin}. */
@NullMarked
package io.dotkv.client.admin.security;

import org.jspecify.annotations.NullMarked;
