/** The values of the protocol for strict keys: groups, transactions, ballots, and the calls of a replica. */
@NullMarked
package io.dotkv.storage.api.strict;

import org.jspecify.annotations.NullMarked;
