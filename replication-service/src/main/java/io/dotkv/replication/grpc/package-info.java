/**
 * The client API over gRPC. A service decodes each request into a {@link io.dotkv.replication.grpc.Decoded} operation,
 * and {@link io.dotkv.replication.grpc.Rpcs} executes it and sends the encoded result. Batches and pipelines decode
 * their parts as single calls are decoded. {@code StatusTable} alone writes failures as statuses.
 */
@NullMarked
package io.dotkv.replication.grpc;

import org.jspecify.annotations.NullMarked;
