/**
 * One load generator for all stores. {@link io.dotkv.peers.Generator} reads a {@link io.dotkv.peers.Load} from each
 * line of its input, and {@link io.dotkv.peers.LoadRun} keeps its operations in flight on a
 * {@link io.dotkv.peers.Target}.
 *
 * <p>The generator shares the cores with the servers, so its own cost is part of every figure. It therefore speaks each
 * protocol itself, without the stores' client libraries, and does all of its work on one event-loop thread.
 *
 * <p>{@link io.dotkv.peers.YcsbBinding} is for YCSB's own client.
 */
@NullMarked
package io.dotkv.peers;

import org.jspecify.annotations.NullMarked;
