/**
 * The surface of the storage layer. {@link Storage} is its interface: {@link Requests} go in, and an {@link Outcome}
 * comes out, which is done, refused with a {@link Refusal}, or unknown. An {@link Assignment} tells a storage which
 * partitions it holds. A {@link MutationListener} receives the {@link StampedWrite} of a {@link Mutation}, and then
 * its outcome. A scan returns a {@link RowPage}. A pull sends {@link PartitionClock}s and receives {@link
 * PullMessage}s. {@link Digests} compare replicas.
 */
@NullMarked
package io.dotkv.storage.api;

import org.jspecify.annotations.NullMarked;
