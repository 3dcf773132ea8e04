/**
 * What operators do: {@link io.dotkv.client.admin.Admin} leads to the cluster, to single nodes, and to security.
 *
 * <p>Results are records that only the library makes. Later versions can add components to them.
 */
@NullMarked
package io.dotkv.client.admin;

import org.jspecify.annotations.NullMarked;
