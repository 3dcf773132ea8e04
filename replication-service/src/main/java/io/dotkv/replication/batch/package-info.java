/**
 * Operations that consist of others: batches, set operations, and the read that follows a failed condition.
 * {@link io.dotkv.replication.batch.BatchingApi} is the wrapper of the client API that takes them apart.
 */
@NullMarked
package io.dotkv.replication.batch;

import org.jspecify.annotations.NullMarked;
