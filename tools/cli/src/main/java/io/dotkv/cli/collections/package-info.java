/** The commands for sets, hashes, sorted sets and lists: a group for each kind, and one for whole collections. */
@NullMarked
package io.dotkv.cli.collections;

import org.jspecify.annotations.NullMarked;
