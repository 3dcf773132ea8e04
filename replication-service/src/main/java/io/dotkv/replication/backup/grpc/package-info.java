/** The gRPC adapter for backups and restores. */
@NullMarked
package io.dotkv.replication.backup.grpc;

import org.jspecify.annotations.NullMarked;
