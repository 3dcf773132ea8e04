/** The network side of a node: its event loops, its gRPC server, and its channels to other processes. */
@NullMarked
package io.dotkv.server;

import org.jspecify.annotations.NullMarked;
