/** The messages between the proposers and the acceptors of the register. */
@NullMarked
package io.dotkv.cluster.api.paxos;

import org.jspecify.annotations.NullMarked;
