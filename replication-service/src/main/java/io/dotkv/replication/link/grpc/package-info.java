/** The messages between replication layers, on compressed gRPC streams. */
@NullMarked
package io.dotkv.replication.link.grpc;

import org.jspecify.annotations.NullMarked;
