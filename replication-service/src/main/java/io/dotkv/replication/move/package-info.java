/**
 * What follows when replicas change their place: partitions that move (decision 0031), writes that members keep for
 * unreachable replicas (0032), and the retirement of actors (0013).
 */
@NullMarked
package io.dotkv.replication.move;

import org.jspecify.annotations.NullMarked;
