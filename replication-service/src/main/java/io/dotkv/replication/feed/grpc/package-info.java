/** The gRPC service for change feeds. */
@NullMarked
package io.dotkv.replication.feed.grpc;

import org.jspecify.annotations.NullMarked;
