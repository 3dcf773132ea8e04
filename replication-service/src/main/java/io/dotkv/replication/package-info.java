/**
 * The replication layer. It coordinates reads and writes of the whole cluster, and makes replicas converge. Other
 * modules use {@link io.dotkv.replication.api}.
 */
@NullMarked
package io.dotkv.replication;

import org.jspecify.annotations.NullMarked;
