/**
 * The steps of Paxos as calls of a storage. They find a replica, which in turn has the proposer of the parent package.
 */
@NullMarked
package io.dotkv.storage.strict.calls;

import org.jspecify.annotations.NullMarked;
