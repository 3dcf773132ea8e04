/** The gRPC services for strict keys, sequences, leases and locks. */
@NullMarked
package io.dotkv.replication.strict.grpc;

import org.jspecify.annotations.NullMarked;
