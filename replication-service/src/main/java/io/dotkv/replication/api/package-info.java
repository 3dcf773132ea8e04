/**
 * The surface of the replication layer. {@link Replication} takes an {@link Operation} at a {@link Consistency} level,
 * with the {@link ContextToken} or {@link PageToken} of an earlier answer. What fails has a {@link Failure}. {@link
 * ReplicationAdmin} is the layer for operators. It is made with {@link ReplicationSettings} and {@link
 * ReplicationPorts}.
 */
@NullMarked
package io.dotkv.replication.api;

import org.jspecify.annotations.NullMarked;
