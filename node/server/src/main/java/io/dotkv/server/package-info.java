/** The network side of a node: its event loops and its gRPC server. */
@NullMarked
package io.dotkv.server;

import org.jspecify.annotations.NullMarked;
