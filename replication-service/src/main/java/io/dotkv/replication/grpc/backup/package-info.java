/** The gRPC adapter for backups and restores. */
@NullMarked
package io.dotkv.replication.grpc.backup;

import org.jspecify.annotations.NullMarked;
