/**
 * The surface of the replication layer. A protocol passes the {@link ClientApi} an {@link Operation} with the {@link
 * RequestContext} of its {@link Principal}. The operation names the {@link Access} that it needs. Its {@link Result} is
 * done, or has a {@link Failure}. Clients keep a {@link ContextToken} or {@link PageToken} between operations.
 *
 * <p>The node itself uses {@link Replication} and {@link ReplicationAdmin}. The layer is made with {@link
 * ReplicationSettings} and {@link ReplicationPorts}.
 */
@NullMarked
package io.dotkv.replication.api;

import org.jspecify.annotations.NullMarked;
