/** Streams of large answers to clients: their flow control, and the memory that they share. */
@NullMarked
package io.dotkv.replication.grpc.stream;

import org.jspecify.annotations.NullMarked;
