/**
 * Databases that belong to one region. {@link io.dotkv.replication.region.DatabaseRouter} sends each command to the
 * region of its database, and holds it back while {@link io.dotkv.replication.region.DatabaseHandovers} changes that
 * region.
 */
@NullMarked
package io.dotkv.replication.region;

import org.jspecify.annotations.NullMarked;
