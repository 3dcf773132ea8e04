/**
 * Offers collections over gRPC. {@link io.dotkv.replication.collection.grpc.CollectionGrpcService} makes one command
 * of each request, so each call is atomic, and a response of its reply.
 */
@NullMarked
package io.dotkv.replication.collection.grpc;

import org.jspecify.annotations.NullMarked;
