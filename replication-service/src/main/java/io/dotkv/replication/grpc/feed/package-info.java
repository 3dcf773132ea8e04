/** The gRPC service for change feeds. */
@NullMarked
package io.dotkv.replication.grpc.feed;

import org.jspecify.annotations.NullMarked;
