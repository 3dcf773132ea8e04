/** The access policy of a cluster: users, roles and tokens, their changes, and its place in the cluster register. */
@NullMarked
package io.dotkv.security.policy;

import org.jspecify.annotations.NullMarked;
