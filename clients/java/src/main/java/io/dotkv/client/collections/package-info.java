/**
 * Sets, hashes, sorted sets and lists of any size. {@link io.dotkv.client.collections.CollectionKeys} gives a handle
 * for the collection under a key, and each method of a handle is a call to the cluster.
 */
@NullMarked
package io.dotkv.client.collections;

import org.jspecify.annotations.NullMarked;
