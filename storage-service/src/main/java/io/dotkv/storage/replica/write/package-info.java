/** Stages the rows of a replica's batch, with their log and index entries. */
@NullMarked
package io.dotkv.storage.replica.write;

import org.jspecify.annotations.NullMarked;
