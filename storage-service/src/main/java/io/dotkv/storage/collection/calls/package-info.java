/**
 * The way of commands into a storage. {@link io.dotkv.storage.collection.calls.CommandCalls} answers what needs no
 * shard, and queues a task for the rest.
 */
@NullMarked
package io.dotkv.storage.collection.calls;

import org.jspecify.annotations.NullMarked;
