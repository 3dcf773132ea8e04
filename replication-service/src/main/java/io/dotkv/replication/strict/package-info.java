/** Strict keys, which are linearizable, and what is built on them: sequences, leases and locks. */
@NullMarked
package io.dotkv.replication.strict;

import org.jspecify.annotations.NullMarked;
