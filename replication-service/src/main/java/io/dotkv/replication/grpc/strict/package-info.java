/** The gRPC services for strict keys, sequences, leases and locks. */
@NullMarked
package io.dotkv.replication.grpc.strict;

import org.jspecify.annotations.NullMarked;
