/** The coordination of one transaction on strict keys, and what a coordinator remembers between them. */
@NullMarked
package io.dotkv.replication.strict.paxos;

import org.jspecify.annotations.NullMarked;
